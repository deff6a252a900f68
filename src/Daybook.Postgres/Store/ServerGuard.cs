using Daybook.Diagnostics;
using Daybook.Scheduling;

namespace Daybook.Postgres.Store;

/// <summary>
/// Checks that a server is safe to write to. Every write carries the state that was checked, and the server fails it if that has changed,
/// so a restart, a failover or a new setting is noticed even behind a pooler.
/// </summary>
internal sealed class ServerGuard(StoreServer server)
{
    private readonly AsyncLock _verifying = new(server.Options.Scheduler);
    private readonly ConditionLog _stopped = server.Options.Stopped ?? new(server.Options.Time);
    private VerifiedServer? _current;
    private VerifiedServer? _last;

    /// <summary>Returns the verified state, and checks the server first if there is none.</summary>
    /// <exception cref="DaybookException">The server is not safe; the message names the cause. Never in doubt.</exception>
    internal ValueTask<VerifiedServer> VerifyAsync(CancellationToken cancellationToken) =>
        Volatile.Read(ref _current) is { } current ? new(current) : VerifyAgainAsync(cancellationToken);

    /// <summary>Notes that the server has rejected a state.</summary>
    internal void Doubt(VerifiedServer rejected) => Interlocked.CompareExchange(ref _current, null, rejected);

    private async ValueTask<VerifiedServer> VerifyAgainAsync(CancellationToken cancellationToken)
    {
        using var turn = await _verifying.EnterAsync(cancellationToken).ConfigureAwait(false);
        if (Volatile.Read(ref _current) is { } current)
            return current;
        try
        {
            var witness = _last?.Witness; // before the server is read, so that no later write counts as missing
            var facts = await CheckAsync(witness, cancellationToken).ConfigureAwait(false);
            if (_last is null && facts.Lineage.System is null)
                server.Logger.NoFailoverDetection(server.ToString());
            _stopped.End(out _);
            _last = new VerifiedServer(facts, witness?.Lineage == facts.Lineage ? witness.Value.Position : 0);
            Volatile.Write(ref _current, _last);
            return _last;
        }
        catch (InDoubtException error)
        {
            throw new DaybookException(ErrorCode.Unavailable, $"The server could not be checked. {error.Message}");
        }
    }

    private async Task<ServerFacts> CheckAsync(Witness? witness, CancellationToken cancellationToken)
    {
        await using var runner = new StatementRunner(server);
        var facts = (await runner.RunAsync(ServerFacts.Query(server.Schema), cancellationToken).ConfigureAwait(false)).Rows[0];
        var verdict = FailoverRules.Judge(facts, witness, server.Options.SynchronousFailover);
        if (facts.IsReadOnly || verdict == Verdict.FormerPrimary)
            server.DropIdleConnections();
        CheckSettings(facts);
        if (verdict == Verdict.Lost && !facts.IsLost)
        {
            var stop = new Statement<int>($"update {server.Schema}.server set lost = true where history = $1", _ => 0, facts.History);
            await runner.RunAsync(stop with { Writes = true, Guard = "" }, cancellationToken).ConfigureAwait(false);
        }
        if (FailoverErrors.Of(verdict, server, facts) is { } error)
        {
            // In a synchronous failover another process usually confirms within a second, so that is logged only if it lasts.
            if (_stopped.Observe(out var episode) && (!error.IsTransient || episode.Count > 1))
                server.Logger.Stopped(error.Message);
            throw error;
        }
        if (facts.Lineage.System is not null && (facts.Recorded != facts.Lineage || facts.WasSynchronous != facts.IsSynchronous))
            await runner.RunAsync(facts.Adopt(server.Schema), cancellationToken).ConfigureAwait(false);
        if (verdict == Verdict.FailedOver)
            server.Logger.FailedOver(server.ToString(), facts.Lineage.Timeline);
        return facts;
    }

    private void CheckSettings(ServerFacts facts)
    {
        if (facts.Format > PostgresSchema.Format)
            throw StoreErrors.Newer(server, facts.Format);
        if (facts.IsReadOnly)
            throw StoreErrors.ReadOnly(server);
        if (!facts.Fsyncs && server.Options.RequiresFsync)
            throw StoreErrors.NoFsync(server);
        if (facts.Forbidden is { } tables)
            throw StoreErrors.MissingRights(server, tables);
    }
}

/// <summary>A server that passed the checks, and the latest write that it has acknowledged.</summary>
internal sealed class VerifiedServer(ServerFacts facts, long position)
{
    private long _position = position;

    internal string State => facts.State;

    internal Witness Witness => new(facts.History, facts.Lineage, Volatile.Read(ref _position));

    internal void Acknowledged(long position)
    {
        for (var known = Volatile.Read(ref _position); position > known; known = Volatile.Read(ref _position))
            Interlocked.CompareExchange(ref _position, position, known);
    }
}
