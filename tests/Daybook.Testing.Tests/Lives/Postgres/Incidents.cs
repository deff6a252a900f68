using Daybook.Postgres.Store;
using Daybook.Servers;
using Daybook.Servers.Network;
using Daybook.Servers.Postgres;
using Daybook.Tiering;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Carries out the incidents of a life on real servers. The simulation stands still while they change.</summary>
internal sealed class Incidents : IAsyncDisposable
{
    private readonly TemporaryFolder _dumps = new();
    private readonly FaultProxy _address;
    private PostgresServer _primary;

    public Incidents(PostgresServer primary)
    {
        (_primary, _address) = (primary, FaultProxy.Start(primary.Port));
        Sites = new PostgresSites(_address.Port);
    }

    public PostgresSites Sites { get; }

    public Task RunAsync(Life life, Incident incident, Random random) => incident switch
    {
        Incident.FailOver => FailOverAsync(life, random),
        Incident.FailOverWithLoss => LoseAsync(life, random, Lag),
        Incident.RestoreUnderProcess => LoseAsync(life, random, () => Dump(life)),
        _ => DivergeAsync(life, random),
    };

    public async ValueTask DisposeAsync()
    {
        await Sites.DisposeAsync();
        await _address.DisposeAsync();
        await _primary.DisposeAsync();
        _dumps.Dispose();
    }

    private static T Real<T>(Func<Task<T>> call) => Task.Run(call).GetAwaiter().GetResult();

    private static void Real(Func<Task> call) => Task.Run(call).GetAwaiter().GetResult();

    private async Task FailOverAsync(Life life, Random random)
    {
        await life.Clients.WorkAsync(random);
        await life.DuringWorkAsync(random, async () =>
        {
            Lag()();
            await life.Deployment.Site.Ledgers.ListAsync().AnyAsync(); // these stores have a guard each, and only this one can confirm
        });
    }

    /// <param name="life">The life.</param>
    /// <param name="random">Chooses the work that is lost.</param>
    /// <param name="save">Saves the database, and returns what puts it back.</param>
    private async Task LoseAsync(Life life, Random random, Func<Action> save)
    {
        var (deployment, expected, effects) = (life.Deployment, life.Expected.Copy(), life.Deployment.Outside.Effects);
        var (site, goBack) = (deployment.Site, save());
        for (var before = await deployment.Book.Streams.HeadAsync(); $"{await deployment.Book.Streams.HeadAsync()}" == $"{before}";)
            await life.Clients.WorkAsync(random);
        goBack();

        await RequireStopAsync(async () => await site.Ledgers.CreateAsync(), "the running process");
        deployment.Server!.Crash();
        await RequireStopAsync(() => Task.FromResult(Reopen()), "a process that starts");
        Real(() => PostgresFailover.AcceptLossAsync(Sites.OptionsOf(site)));

        (life.Expected, deployment.Outside.Effects) = (expected, effects);
        await life.OpenAsNewBookAsync(Reopen());

        Site Reopen() => Sites.Open(deployment.Scheduler, site.Layout, Sites.OptionsOf(site));
    }

    private static async Task RequireStopAsync(Func<Task> use, string who)
    {
        var error = await Record.ExceptionAsync(use);
        if (error?.Message.Contains("has lost acknowledged commits", StringComparison.Ordinal) != true)
            throw new DifferenceException([new Difference("a loss", $"as {who} sees it", "a stop", error?.Message ?? "nothing")]);
    }

    /// <summary>A copy of the database runs for a while with the same under-store, and offloads and backs up other ledgers. The
    /// stores of a life do not say where they are, so the copy uses the original's root, as a disk snapshot would.</summary>
    private async Task DivergeAsync(Life life, Random random)
    {
        var (deployment, outside, copy) = (life.Deployment, life.Deployment.Outside, $"c{Guid.NewGuid():N}");
        await deployment.StopAsync();
        var copied = (Expected: life.Expected.Copy(), outside.Effects);
        Real(() => _primary.QueryAsync($"create database {copy}"));
        Dump(life, into: copy)();
        await deployment.StartAsync(life.Expected.Release);
        await OffloadAndBackUpAsync(life, random);
        await deployment.StopAsync();
        var (site, sink, expected, effects, topic) = (deployment.Site, deployment.Sink, life.Expected, outside.Effects, outside.Topic);

        (life.Expected, outside.Effects) = copied;
        var options = Sites.OptionsOf(site) with { ConnectionString = Sites.ConnectionStringTo(copy) };
        var objects = await deployment.Under.ListAsync("").ToListAsync();
        await life.OpenAsNewBookAsync(Sites.Open(deployment.Scheduler, site.Layout, options));
        await OffloadAndBackUpAsync(life, random);
        await deployment.StopAsync();
        deployment.ObjectsOfCopies.AddRange((await deployment.Under.ListAsync("").ToListAsync()).Except(objects));

        (deployment.Site, deployment.Sink, life.Expected, outside.Effects, outside.Topic) = (site, sink, expected, effects, topic);
        await deployment.StartAsync(life.Expected.Release);
    }

    private static async Task OffloadAndBackUpAsync(Life life, Random random)
    {
        await life.Clients.WorkAsync(random);
        await new Cleanup(life).OffloadAsync();
        await life.Deployment.Book.BackUpAsync(life.Deployment.Under);
    }

    /// <summary>Makes a standby that gets no further commits.</summary>
    /// <returns>Kills the primary, and promotes the standby.</returns>
    private Action Lag()
    {
        var standby = Real(() => _primary.StartStandbyAsync(synchronous: false));
        Real(() => standby.CatchUpAsync(_primary));
        Real(standby.KillAsync);
        return () =>
        {
            Real(async () => await _primary.DisposeAsync());
            Real((_primary = standby).PromoteAsync);
            _address.LeadTo(standby.Port);
        };
    }

    /// <returns>Restores the dump of the book's store into a database.</returns>
    private Action Dump(Life life, string into = "postgres")
    {
        var (file, schema) = (_dumps[$"{Guid.NewGuid():N}"], Sites.OptionsOf(life.Deployment.Site).Schema);
        Real(() => _primary.RunClientAsync("pg_dump", "-Fc", "-n", $"{schema}_store", "-f", file, "postgres"));
        return () => Real(() => _primary.RunClientAsync("pg_restore", "-d", into, "--clean", "--if-exists", "--single-transaction", file));
    }
}
