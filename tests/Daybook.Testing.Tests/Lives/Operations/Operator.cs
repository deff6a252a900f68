using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Carries out the steps of a life, on the book and on the model.</summary>
internal sealed class Operator(Life life)
{
    /// <summary>A customer may be forgotten before the shop has any data about them.</summary>
    private static readonly RemovalOptions s_forced = new() { Force = true };

    private readonly Processes _processes = new(life);
    private readonly Copies _copies = new(life);
    private readonly Repartitions _repartitions = new(life);
    private readonly Cleanup _cleanup = new(life);
    private readonly Imports _imports = new(life);
    private readonly Offboarding _offboarding = new(life);
    private readonly Deletions _deletions = new(life);
    private readonly Pauses _pauses = new(life);

    private Deployment Deployment => life.Deployment;

    /// <returns>False if the book refused the operation, or there was nothing to do.</returns>
    public Task<bool> RunAsync(Step step)
    {
        var random = new Random(Life.Spread(step.Seed));
        if (step.IsParked)
            return WhileParkedAsync(step with { IsParked = false }, random);
        if (step.Incident is { } incident)
            return Always(life.Application.Incidents!(life, incident, random));
        return step.Operation switch
        {
            Operation.Work => Always(life.Clients.WorkAsync(random)),
            Operation.Wait => Always(WaitAsync(step.Days)),
            Operation.Retry => Always(RetryAsync(random)),
            Operation.Outage => Always(SwitchOutageAsync(random)),
            Operation.ReplayDeadLetters => ReplayDeadLettersAsync(),
            Operation.Forget => Always(ForgetAsync(Scope.Any(random))),
            Operation.Restart => Always(_processes.RestartAsync(random)),
            Operation.Crash => Always(_processes.CrashAsync(random)),
            Operation.CrashLoop => Always(_processes.CrashRepeatedlyAsync(random)),
            Operation.Takeover => Always(_processes.TakeOverAsync(random)),
            Operation.Deploy => _processes.DeployAsync(random),
            Operation.LoseSink => Always(_processes.RewindSinkAsync(random, share: 0)),
            Operation.RollBackSink => Always(_processes.RewindSinkAsync(random, share: Math.Sqrt(random.NextDouble()))),
            Operation.AcceptGaps => AcceptGapsAsync(),
            Operation.Backup => Always(_copies.BackUpAsync()),
            Operation.Restore => Always(_copies.RestoreAsync(random, asClone: false)),
            Operation.RestoreAtTime => _copies.RestoreAtTimeAsync(random),
            Operation.Clone => Always(_copies.RestoreAsync(random, asClone: true)),
            Operation.Promote => Always(_copies.PromoteAsync(random)),
            Operation.Repartition => _repartitions.RunAsync(random, step.Partitions),
            Operation.Truncate => life.Pauses.GuardAsync(() => _cleanup.TruncateAsync(random, life.Expected.Release)),
            Operation.TruncateWithoutHandlers => life.Pauses.GuardAsync(() => _cleanup.TruncateAsync(random, Application.NoRelease)),
            Operation.Expire => life.Pauses.GuardAsync(() => _cleanup.ExpireAsync(random)),
            Operation.Offload => _cleanup.OffloadAsync(),
            Operation.LoseBrokerTail => LoseBrokerTailAsync(random),
            Operation.FinalizeUpgrade => new Levels(life).FinalizeAsync(random),
            Operation.Import => Always(_imports.RunAsync(random)),
            Operation.Redact => new Redactions(life).RunAsync(random),
            Operation.DeleteTenant => _offboarding.RunAsync(random, UnblockAsync),
            Operation.DeleteAggregates => _deletions.RunAsync(random),
            Operation.Pause => _pauses.PauseAnyAsync(random),
            Operation.Resume => _pauses.ResumeAnyAsync(random),
            Operation.Rewind => new Rewinds(life).RunAsync(random),
            _ => throw new ArgumentOutOfRangeException(nameof(step)),
        };
    }

    private static async Task<bool> Always(Task operation)
    {
        await operation;
        return true;
    }

    private async Task<bool> WhileParkedAsync(Step step, Random random)
    {
        Deployment.Outside.PoisonsDigests = true;
        while (Parked().Count == 0)
            await life.Clients.WorkAsync(random);
        var tookEffect = await RunAsync(step);
        await Deployment.PauseAsync(TimeSpan.FromSeconds(1));
        Deployment.Outside.PoisonsDigests = false;
        Deployment.Outside.Poisoned = null;
        foreach (var status in Parked())
            Deployment.Book.Projections.Retry(status.Projection.Name, status.Partition);
        return tookEffect;

        List<ProjectionStatus> Parked() => [.. Deployment.Book.Projections.Status.Where(status => status.ParkedAt is not null)];
    }

    private Task WaitAsync(int days)
    {
        Deployment.Calendar.Skip(days);
        return Task.CompletedTask;
    }

    /// <summary>Sends old commands again, and repeats the latest erasure of each scope.</summary>
    private async Task RetryAsync(Random random)
    {
        await life.Clients.RetryAsync(random);
        foreach (var scope in Scope.All.Where(scope => life.Forgotten[scope] > 0))
            await scope.PersonalDataIn(Deployment.Book).ForgetAsync(Customers.StreamOf(life.Forgotten[scope] - 1), s_forced);
    }

    /// <summary>The other scopes keep their customer with the same key.</summary>
    private async Task ForgetAsync(Scope scope)
    {
        var customer = life.Forgotten[scope];
        life.Forgotten = life.Forgotten.SetItem(scope, customer + 1);
        await scope.PersonalDataIn(Deployment.Book).ForgetAsync(Customers.StreamOf(customer), s_forced);
    }

    /// <summary>An outage of the payment service and the broker lasts until the next such step. Meanwhile their work piles up.</summary>
    private Task SwitchOutageAsync(Random random)
    {
        Deployment.Outside.HasOutage = !Deployment.Outside.HasOutage;
        return life.Clients.WorkAsync(random);
    }

    /// <summary>
    /// The broker loses its last messages, except those whose events were truncated. An outlet notices that when it publishes or starts,
    /// so a burst of work and a new process follow.
    /// </summary>
    private async Task<bool> LoseBrokerTailAsync(Random random)
    {
        if (Deployment.Outside.HasOutage || life.Expected.Paused.Contains(Topic.Outlet))
            return false;
        var lost = 0;
        foreach (var status in Deployment.Book.Partitions)
        {
            var manifest = Deployment.Book.OwnerOf(status.Partition).Journal.Manifest;
            lost += Deployment.Outside.Topic.LoseTail(status.Partition, manifest.Timers?.Next ?? manifest.Start, random);
        }
        life.Log.Note($"  the broker has lost {lost} messages");
        await (random.Next(2) == 0 ? _processes.RestartAsync(random) : _processes.CrashAsync(random));
        return lost > 0;
    }

    private Task<bool> UnblockAsync(string error) => error.Contains("has been paused", StringComparison.Ordinal)
        ? _pauses.ResumeAllAsync(name => !Pauses.IsReaction(name))
        : AcceptGapsAsync();

    /// <summary>Lets incomplete read models continue, which also lets the book delete events again.</summary>
    private async Task<bool> AcceptGapsAsync()
    {
        var incomplete = Deployment.Book.Projections.Status.Where(status => status.IsIncomplete).ToList();
        foreach (var status in incomplete)
        {
            await Deployment.Book.Projections.AcceptIncompleteAsync(status.Projection.Name, status.Partition);
            life.Expected.AcceptedGaps = life.Expected.AcceptedGaps.Add(status.Projection.Name);
        }
        return incomplete.Count > 0;
    }

    private async Task<bool> ReplayDeadLettersAsync()
    {
        var letters = await Deployment.Book.DeadLetters.ListAsync();
        Deployment.Outside.DeliversAllMail = true;
        foreach (var letter in letters)
        {
            await (life.Expected.Paused.Contains($"reaction:{letter.Reaction}")
                ? _pauses.ExpectRefusalAsync("has been paused", () => ReplayAsync(letter))
                : ReplayAsync(letter));
        }
        Deployment.Outside.DeliversAllMail = false;
        if (!life.Expected.Paused.Contains(Receipts.Name))
            life.Expected.Orders.ForEach(orders => orders.Replayed());
        return await life.Followers.ReplayParkedAsync() || letters.Count > 0;

        async Task ReplayAsync(DeadLetter letter) =>
            await Deployment.Book.DeadLetters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version);
    }
}
