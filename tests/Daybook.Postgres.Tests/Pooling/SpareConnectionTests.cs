using Daybook.Postgres.Pooling;
using Daybook.Postgres.Tests.Outbox;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Postgres.Tests.Pooling;

/// <summary>The application holds the only connection of its pool.</summary>
[Integration]
public sealed class SpareConnectionTests
{
    private const string One = "Maximum Pool Size=1;Timeout=120";

    [SkippableFact(typeof(MissingToolException))]
    public async Task Spares_trust_the_root_certificate_and_do_not_multiply_with_tokens()
    {
        await using var server = await PostgresServer.StartAsync();
        using var certificate = await server.EncryptAsync();
        await using var source = new NpgsqlDataSourceBuilder($"{server.ConnectionString};SSL Mode=VerifyFull;{One}")
            .UseRootCertificate(certificate).UsePasswordProvider(_ => $"{Guid.NewGuid()}", (_, _) => new($"{Guid.NewGuid()}")).Build();
        await server.QueryAsync(PostgresOutbox.CreateTableSql());
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(DiaryHandlers)).AddPostgresOutbox(source)
            .OpenAsync();
        await using var connection = await source.OpenConnectionAsync();

        for (var number = 0; number < 2 * SpareConnections.Size; number++)
        {
            await using var transaction = await connection.BeginTransactionAsync();
            var queued = await transaction.EnqueueAsync(book, new Jot($"d{number}", "a"));
            await transaction.CommitAsync();
            Assert.IsType<Outcome.Accepted>(await queued.OutcomeAsync());
        }

        Assert.Equal("True", await connection.QueryAsync($"select count(*) between 2 and {1 + SpareConnections.Size} from pg_stat_ssl"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Spares_report_why_they_cannot_connect_and_follow_a_new_password()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var source = NpgsqlDataSource.Create($"{await server.RequirePasswordAsync("old")};Password=old;{One}");
        await using var connections = new ApplicationSource(source);
        await using var held = await source.OpenConnectionAsync();
        using var log = new LogLines();
        await server.QueryAsync("alter role shop password 'new'");

        var opening = connections.ConnectAsync(isAwaited: true, log, default).AsTask();
        await Wait.UntilAsync(() => log.Lines.Count > 0, "it had warned");
        source.Password = "new";

        await using var spare = await opening.WaitAsync(Wait.Limit);
        Assert.Equal("shop", await spare.QueryAsync("select current_user::text"));
        Assert.Contains("password authentication failed", Assert.Single(log.Lines), StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Data_source_with_several_hosts_is_copied()
    {
        await using var server = await PostgresServer.StartAsync();
        await using var source = NpgsqlDataSource.Create($"{server.ConnectionString};Host=127.0.0.1,127.0.0.1;{One}");

        await using var copy = Assert.IsType<NpgsqlMultiHostDataSource>(DataSourceCopy.Create(source, size: 1, idleSeconds: 10));

        await using var connection = await copy.OpenConnectionAsync(TargetSessionAttributes.Primary);
        Assert.Equal("1", await connection.QueryAsync("select 1"));
    }
}
