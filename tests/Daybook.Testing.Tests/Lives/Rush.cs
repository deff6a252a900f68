namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// Many clients who buy at once from a few accounts, with a fee for one more, so that an operation meets batches in flight. A backup or a
/// moment to restore to may cut through a rush. The model has all of it, and the book does once the clients have sent it again.
/// </summary>
internal sealed class Rush(Life life)
{
    private const int Purchases = 16;

    private static readonly TimeSpan s_gap = TimeSpan.FromMicroseconds(10);

    /// <summary>How many commands were seen to follow another one in a batch.</summary>
    public int Batched { get; private set; }

    public Auditors Auditors { get; } = new(life);

    private Deployment Deployment => life.Deployment;

    /// <summary>Runs the operation of a step during a rush, or right after it if clients cannot work meanwhile.</summary>
    public async Task<bool> DuringAsync(Step step, Func<Task<bool>> operation)
    {
        var random = new Random(Life.Spread(~step.Seed));
        var purchases = life.Clients.Choose(Purchases, ticket => life.Expected.Accounts.NextPurchase(random, ticket));
        var rush = Task.WhenAll(SendAsync(purchases), Auditors.RunAsync(new Random(step.Seed)));
        await Deployment.PauseAsync(TimeSpan.FromMicroseconds(random.Next(1, 400)));
        life.Expected.AddMoment(Deployment.Calendar.GetUtcNow());
        await Deployment.PauseAsync(s_gap);

        var restores = step.Operation is Operation.Restore or Operation.RestoreAtTime or Operation.Clone;
        if (restores || step.Operation is Operation.TruncateWithoutHandlers or Operation.Import)
            await rush;
        var isEffective = await operation();
        await rush;
        await Auditors.ReadAsync(random); // a restore may have cut through the rush
        await Auditors.ReadPastAsync(random);
        if (restores)
            await SendAsync(life.Expected.Sent.Where(sent => sent.Command is Purchase).TakeLast(Purchases));
        else if (step.Operation == Operation.Work)
            await CountBatchedAsync(purchases);
        return isEffective;
    }

    private Task SendAsync(IEnumerable<SentCommand> purchases) => Task.WhenAll(purchases.Select(sent => life.Clients.SendAsync([sent])));

    /// <summary>Two fees that another partition decided at the same instant were not separated by a round of two-phase commit.</summary>
    private async Task CountBatchedAsync(List<SentCommand> purchases)
    {
        var map = Deployment.Site.Layout.Map;
        var coordinators = purchases.Where(sent => sent.Outcome == "accepted")
            .ToDictionary(sent => sent.Id, sent => map.Of(StreamId.For("account", ((Purchase)sent.Command).From)));
        var remote = await Deployment.Book.Streams.ReadAsync(StreamId.For("account", Accounts.Fees), direction: ReadDirection.Backwards)
            .Take(coordinators.Count).Where(fee => coordinators[fee.Metadata.CommandId] != fee.Position.Partition).ToListAsync();
        Batched += remote.Zip(remote.Skip(1)).Count(pair => pair.First.Metadata.Time == pair.Second.Metadata.Time);
    }
}
