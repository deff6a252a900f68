using System.Net;
using System.Net.Sockets;
using Azure;
using Daybook.Postgres.Raw;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers.Debian;
using Microsoft.Data.Sqlite;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Storage;
using Npgsql;
using Polly.CircuitBreaker;
using Polly.Timeout;

namespace Daybook.Postgres.Tests.Faults;

/// <summary>Reactions and projections agree on the exceptions of real libraries, however they are wrapped.</summary>
[Collection(SharedPostgresCollection.Name)]
public sealed class LibraryErrorTests(SharedPostgres postgres)
{
    private static readonly IReaction s_reaction = new Idle();

    private static readonly Func<Exception, Exception>[] s_wrappers =
    [
        e => e, e => new DbUpdateException("saving failed", e), e => new InvalidOperationException("", new DbUpdateException("", e)),
        e => new AggregateException(e, new TimeoutException()), e => new InvalidOperationException("", new AggregateException(e)),
    ];

    [Fact]
    public void Transient_errors_are_retried_in_every_wrapper()
    {
        string[] states = ["55P03", "40001", "40P01", "57014", "57P01", "53300", "08006", "25006"];
        Exception[] errors =
        [
            .. states.Select(Server), new NpgsqlException("", new SocketException()), new SqliteException("busy", 5),
            new SqliteException("locked", 6), new RetryLimitExceededException("", Server("P0001")), new TimeoutRejectedException(),
            new BrokenCircuitException("", new HttpRequestException("", null, HttpStatusCode.NotFound)), new IsolatedCircuitException(),
            new RequestFailedException(503, ""), new RequestFailedException(429, ""), new RequestFailedException("", new SocketException()),
            new Amazon.Runtime.AmazonServiceException("") { ErrorCode = "ThrottlingException", StatusCode = HttpStatusCode.BadRequest },
            new System.Net.Mail.SmtpException(System.Net.Mail.SmtpStatusCode.MailboxBusy), new TaskCanceledException(),
        ];

        foreach (var error in errors.SelectMany(each => s_wrappers.Select(wrap => wrap(each))))
            Assert.True(s_reaction.IsTransient(error) && ProjectionFailures.Of(error) == FailureKind.Retry, error.ToString());
    }

    [Fact]
    public void Permanent_errors_stay_permanent_in_every_wrapper()
    {
        Exception[] errors =
        [
            Server("23505"), Server("42P01"), Server("28P01"), new SqliteException("constraint", 19), new DbUpdateConcurrencyException(),
            new RequestFailedException(404, "", new IOException()), new RequestFailedException("no status"),
            new HttpRequestException("", new IOException(), HttpStatusCode.BadRequest), new InvalidOperationException(),
            new UnauthorizedAccessException("", new IOException()), new TypeInitializationException("T", new TimeoutException()),
            new InvalidOperationException("", new FileNotFoundException()),
            new DaybookException(ErrorCode.HandlerFailed, "", new TimeoutException()),
            new System.Net.Mail.SmtpException(System.Net.Mail.SmtpStatusCode.MailboxUnavailable),
        ];

        foreach (var error in errors.SelectMany(each => s_wrappers.Select(wrap => wrap(each))))
            Assert.False(s_reaction.IsTransient(error) || ProjectionFailures.Of(error) == FailureKind.Retry, error.ToString());
    }

    [Fact]
    public void Reactions_retry_every_SQLSTATE_that_the_table_of_projections_retries()
    {
        var states = ProjectionFailures.Table.SelectMany(row => row.Names).Where(name => char.IsAsciiDigit(name[0])).ToList();

        Assert.NotEmpty(states);
        Assert.All(states, state =>
            Assert.Equal(ProjectionFailures.Of(state) == FailureKind.Retry, s_reaction.IsTransient(Server(state.PadRight(5, '0')))));
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Outage_in_the_code_of_a_projection_is_not_blamed_on_the_event()
    {
        await using var sinks = new Sinks();
        var sink = sinks.Open(await postgres.DatabaseAsync());

        foreach (var writer in new[] { sink.Writer(new RawThrower()), sink.Writer(new DocumentThrower()) })
        {
            await writer.StartAsync(default, new Epoch(1));
            Task Apply(Exception error) => writer.ApplyAsync(Batches.Of(0, error)).AsTask();
            Assert.True((await Assert.ThrowsAsync<DaybookException>(() => Apply(new TimeoutRejectedException()))).IsTransient);
            Assert.True((await Assert.ThrowsAsync<DaybookException>(() => Apply(new DbUpdateException("", Server("57014"))))).IsTransient);
            await Assert.ThrowsAsync<PoisonEventException>(() => Apply(new FileNotFoundException()));
            await Assert.ThrowsAsync<PoisonEventException>(() => Apply(new DbUpdateException("", Server("23505"))));
        }
    }

    private static PostgresException Server(string state) => new("failed", "ERROR", "ERROR", state);

    private sealed class Idle : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => false;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }

    [Projection("raw_thrower")]
    private sealed class RawThrower : IRawProjection
    {
        public ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default) => default;

        public ValueTask ApplyAsync(NpgsqlConnection connection, string schema, ProjectionBatch batch,
            CancellationToken cancellationToken = default) => throw (Exception)batch.Events[0].Body;
    }

    private sealed record Nothing;

    [Projection("document_thrower")]
    private sealed class DocumentThrower : IDocumentProjection<Nothing>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["a"];

        public Nothing? Apply(string key, Nothing? document, ProjectedEvent projected) => throw (Exception)projected.Body;
    }
}
