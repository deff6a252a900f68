using System.Text;
using System.Text.RegularExpressions;
using Daybook.AspNetCore;
using Daybook.Core.Consumers;
using Daybook.Embedded;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Data.Sqlite;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;

namespace Daybook.Hosting.Tests.Consumers;

/// <summary>A web application with a book in a folder, and one consumer under test.</summary>
internal sealed class ConsumerBed(Subject subject, Action<DaybookBuilder>? configure) : IAsyncDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly SkippingClock _clock = new();
    private CancellationTokenSource _stop = null!;
    private WebApplication? _app;
    private Task _consuming = Task.CompletedTask;

    public Subject Subject => subject;

    public Witness Witness { get; } = new();

    public LogLines Log { get; } = new();

    public Book Book => _app!.Services.GetRequiredService<IBookHost>().Local!;

    public Uri Events => new($"{_app!.Urls.First()}/daybook/events");

    /// <summary>The texts that the consumer has got; for the events table, those that it has now.</summary>
    public IReadOnlyList<string> Seen => subject.HasCode ? [.. Witness.Seen] : [.. Rows()];

    public static Task<ConsumerBed> StartAsync(string subject, Action<DaybookBuilder>? configure = null) =>
        new ConsumerBed(Subject.All[subject], configure).RestartAsync();

    /// <summary>Interrupts the consumer wherever it is, and starts a new host on the same folder.</summary>
    public async Task<ConsumerBed> RestartAsync()
    {
        await StopAsync();
        Witness.Stopping = (_stop = new()).Token;
        await (_app = Build()).StartAsync();
        await _app.Services.GetRequiredService<IBookStatus>().ReadyAsync();
        _consuming = subject.RunAsync?.Invoke(this, _stop.Token) ?? Task.CompletedTask;
        return this;
    }

    public async Task<Position> WriteAsync(string text, string note = "a", string? tenant = null, int padding = 0)
    {
        var (book, command) = (tenant is null ? Book : (IDaybook)Book.ForTenant(tenant), new Write(note, text, padding, Rings));
        return Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, new CommandId(Guid.NewGuid()))).Position;
    }

    public Task<Position[]> WriteManyAsync(int count, string text, string? tenant = null, int padding = 0) =>
        Task.WhenAll(Enumerable.Range(0, count).Select(i => WriteAsync(text, $"n{i}", tenant, padding)));

    public Task HeldAsync() => UntilAsync(() => Witness.IsHeld || !subject.HasCode, "the consumer was held");

    public Task SeenAsync(string text, int count = 1) => UntilAsync(() => Seen.Count(text.Equals) >= count, $"it got '{text}'");

    /// <summary>What the progress check reports, some seconds later.</summary>
    public async Task<string> ProblemsAsync(int seconds = 6)
    {
        _clock.Skipped += TimeSpan.FromSeconds(seconds);
        var report = await _app!.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync(each => each.Tags.Contains("progress"));
        return string.Join('\n', report.Entries.Values.Single().Data.Select(each => $"{each.Key} {each.Value}"));
    }

    public async Task StopConsumerAsync()
    {
        await _stop.CancelAsync();
        await _consuming.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync();
        _folder.Dispose();
    }

    private bool Rings => subject.Kind == ConsumerKind.Timers;

    private static string TextIn(string json) => Regex.Match(json, "(?i)\"text\":\"([^\"]*)").Groups[1].Value;

    private async Task UntilAsync(Func<bool> condition, string what)
    {
        try
        {
            await Wait.UntilAsync(() => _consuming.IsFaulted ? throw _consuming.Exception : condition(), what, Wait.Limit);
        }
        catch (TimeoutException e)
        {
            var busy = Book.Jobs.Status().Where(job => job.State != Jobs.JobState.Idle);
            throw new TimeoutException(string.Join('\n', [e.Message, .. Book.Projections.Status, .. busy, .. Log.Lines]), e);
        }
    }

    private async Task StopAsync()
    {
        if (_app is null)
            return;
        await StopConsumerAsync();
        await _app.StopAsync();
        await _app.DisposeAsync();
        _stop.Dispose();
    }

    private WebApplication Build()
    {
        var builder = WebApplication.CreateSlimBuilder();
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders().AddProvider(Log).SetMinimumLevel(LogLevel.Warning);
        builder.Services.AddSingleton(Witness).AddSingleton<TimeProvider>(_clock);
        builder.AddDaybook(book =>
        {
            book.UseEmbedded(_folder.Path).AddHandlers(typeof(NoteHandlers));
            book.Configure(options => (options.Partitions, options.HandlerTimeout) = (subject.Partitions, 5 * Wait.Limit));
            subject.Add?.Invoke(book, Witness);
            configure?.Invoke(book);
        });
        var app = builder.Build();
        app.Use((context, next) =>
        {
            context.Features.Get<IConnectionSocketFeature>()!.Socket.SendBufferSize = 4096; // so that a client stalls early
            if (context.Request.Query.ContainsKey("witness"))
                context.Response.Body = new WitnessedBody(Witness);
            return next(context);
        });
        var gateway = app.MapDaybook(configure: options => options.ExposeAll()).AllowAnonymous();
        gateway.MapEvents("/events", new EventFilter { SkipsExpired = true });
        gateway.MapEvents("/whole");
        return app;
    }

    private IEnumerable<string> Rows()
    {
        if (Book.Projections.Status.All(status => status.Checkpoint == default))
            yield break;
        using var connection = new SqliteConnection($"Data Source={_folder["read-models.db"]};Pooling=false;Mode=ReadOnly");
        connection.Open();
        using var select = new SqliteCommand("select body from projection_events where type = 'contract.written'", connection);
        using var rows = select.ExecuteReader();
        while (rows.Read())
            yield return TextIn(rows.GetString(0));
    }

    private sealed class SkippingClock : TimeProvider
    {
        public TimeSpan Skipped { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow() + Skipped;

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Skipped.TotalSeconds * TimestampFrequency);
    }

    /// <summary>A client without buffers: what a socket has taken cannot be called back.</summary>
    private sealed class WitnessedBody(Witness witness) : MemoryStream
    {
        public override async ValueTask WriteAsync(ReadOnlyMemory<byte> buffer, CancellationToken cancellationToken = default)
        {
            var sent = Encoding.UTF8.GetString(buffer.Span);
            if (TextIn(sent) is not { Length: > 0 } text)
                return;
            await witness.SeeAsync(new Written(text, ""), cancellationToken);
            witness.Position = Regex.Match(sent, "\nid: (.*)").Groups[1].Value;
        }
    }
}
