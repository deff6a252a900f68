using System.Globalization;
using Daybook.Servers.Histories.Linearizability;
using Daybook.Servers.Histories.Serializability;
using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>What the clients of a cluster do, and the histories of it.</summary>
internal sealed class ClusterWorkload(SimulatedCluster cluster)
{
    /// <summary>What is in all tills together.</summary>
    public const int Money = 40;

    public static readonly string[] Lists = ["k0", "k1", "k2", "k3", "k4"];
    public static readonly string[] Tills = ["t0", "t1", "t2", "t3"];
    private ILookup<CommandId, object?[]>? _recorded;
    private long _lastValue;

    public string[] ListKeys { get; init; } = Lists;

    public string[] TillKeys { get; init; } = Tills;

    public Looks Looks { get; } = Looks.Begin();

    public LateHistory<ListTransaction, ListTransaction> ListCalls { get; } = new();

    public LateHistory<AccountCall, AccountReturn> TillCalls { get; } = new();

    /// <summary>What each look at all tills found in them.</summary>
    public List<int> Totals { get; } = [];

    private Random Random => cluster.Random;

    /// <summary>Puts the money in.</summary>
    public Task FillAsync() => Task.WhenAll(TillKeys.Select(till => ShiftAsync([till], [Money / TillKeys.Length], persists: true)));

    /// <summary>One client, one thing after the other.</summary>
    public async Task UseAsync(int times, TimeSpan pause)
    {
        for (var i = 0; i < times; i++)
        {
            await UseAsync().ConfigureAwait(false);
            await Task.Delay(pause * 2 * Random.NextDouble(), cluster.Time).ConfigureAwait(false);
        }
    }

    /// <summary>Looks at all lists and tills, each in one transaction.</summary>
    public async Task LookAsync()
    {
        await TouchAsync(ListKeys, new long?[ListKeys.Length], persists: true).ConfigureAwait(false);
        await ShiftAsync(TillKeys, new int[TillKeys.Length], persists: true).ConfigureAwait(false);
    }

    /// <summary>Says which looks were recorded; the histories are complete then.</summary>
    public void Conclude(IEnumerable<long> looks) => _recorded = Looks.Recorded(looks);

    /// <summary>How often a command was recorded with events.</summary>
    public int TimesRecorded(CommandId command) => _recorded![command].Count();

    private Task UseAsync()
    {
        switch (Random.Next(8))
        {
            case 0:
                return ReadAsync(Some(ListKeys, 1)[0]);
            case 1:
                return ShiftAsync(TillKeys, new int[TillKeys.Length], persists: false);
            case 2 or 3:
                var amount = Random.Next(1, 10);
                return ShiftAsync(Some(TillKeys, 2), [-amount, amount], persists: false);
            default:
                var keys = Some(ListKeys, Random.Next(1, 5));
                var isLook = Random.Next(4) == 0;
                return TouchAsync(keys, Array.ConvertAll(keys, _ => isLook || Random.Next(3) == 0 ? (long?)null : ++_lastValue),
                    persists: false);
        }
    }

    private async Task ReadAsync(string list)
    {
        var call = ListCalls.Begin(new ListTransaction(ListOperation.Read(list)), null);
        var read = await cluster.ReadAsync<Listing>(list).ConfigureAwait(false);
        ListCalls.End(call, () => new ListTransaction(ListOperation.Read(list, read.State?.Values ?? [])));
    }

    private async Task TouchAsync(string[] keys, long?[] appends, bool persists)
    {
        var id = cluster.NewId();
        var written = keys.Zip(appends).Where(one => one.Second is not null)
            .Select(one => ListOperation.Append(one.First, one.Second!.Value)).ToArray();
        var call = ListCalls.Begin(new ListTransaction(keys.Select(ListOperation.Read).Concat(written)), id);
        var outcome = await SendAsync(new Touch(keys, appends), id, persists).ConfigureAwait(false);
        if (outcome is not Outcome.InDoubt)
            ListCalls.End(call, outcome is null ? null : () => new ListTransaction(
                SeenBy(outcome).Select((state, i) => ListOperation.Read(keys[i], (state as Listing)?.Values ?? [])).Concat(written)));
    }

    private async Task ShiftAsync(string[] keys, int[] by, bool persists)
    {
        var id = cluster.NewId();
        var calls = keys.Select((key, i) => TillCalls.Begin(new AccountCall(key, by[i]), id)).ToArray();
        var outcome = await SendAsync(new Shift(keys, by), id, persists).ConfigureAwait(false);
        if (outcome is Outcome.InDoubt)
            return;
        var amounts = outcome is Outcome.Rejected ? Array.ConvertAll(SeenBy(outcome), AmountOf) : null;
        if (amounts is not null && by.All(one => one == 0) && keys.Length == TillKeys.Length)
            Totals.Add(amounts.Sum());
        for (var i = 0; i < keys.Length; i++)
            TillCalls.End(calls[i], Seen(outcome, amounts, by[i], i));
    }

    /// <summary>Of a refused move only the till that lacked the money was asked a question that its own model can answer.</summary>
    private Func<AccountReturn>? Seen(Outcome? outcome, int[]? amounts, int by, int i) => outcome switch
    {
        null => null,
        Outcome.Accepted => () => new AccountReturn(true, AmountOf(SeenBy(outcome)[i]) + by),
        Outcome.Rejected { Reason: "looked" } => () => new AccountReturn(true, amounts![i]),
        _ => amounts![i] + by < 0 ? () => new AccountReturn(false, amounts[i]) : null,
    };

    /// <summary>Sends it, and again while its end is not known, or until the client has had enough.</summary>
    /// <returns>Null when nothing was written and never will be.</returns>
    private async Task<Outcome?> SendAsync<TCommand>(TCommand command, CommandId id, bool persists)
        where TCommand : notnull
    {
        if (persists)
            return await cluster.SendAsync(command, id).ConfigureAwait(false);
        for (Outcome? doubt = null; ;)
        {
            var outcome = await cluster.TrySendAsync(command, id).ConfigureAwait(false);
            if (outcome is not (null or Outcome.InDoubt))
                return await AskAgainAsync(command, outcome).ConfigureAwait(false);
            doubt ??= outcome;
            if (Random.Next(8) == 0)
                return doubt;
            await Task.Delay(TimeSpan.FromMilliseconds(Random.Next(1, 300)), cluster.Time).ConfigureAwait(false);
        }
    }

    /// <summary>Some clients do not hear the answer. They get the same one when they ask again (invariant J5).</summary>
    private async Task<Outcome> AskAgainAsync<TCommand>(TCommand command, Outcome known)
        where TCommand : notnull
    {
        if (Random.Next(10) == 0
            && await cluster.TrySendAsync(command, known.CommandId).ConfigureAwait(false) is { } again and not Outcome.InDoubt
            && again != known)
            throw new SimulationException($"history: a command ended with {known}, and when it was sent again with {again}");
        return known;
    }

    private object?[] SeenBy(Outcome outcome) => outcome is Outcome.Rejected rejected
        ? Looks.StatesOf(long.Parse(rejected.Detail!, CultureInfo.InvariantCulture))
        : _recorded![outcome.CommandId].FirstOrDefault()
            ?? throw new InvalidOperationException($"history: {outcome} was accepted, and its events are not there.");

    private static int AmountOf(object? state) => (state as Till)?.Amount ?? 0;

    private string[] Some(string[] keys, int count)
    {
        var shuffled = keys.ToArray();
        Random.Shuffle(shuffled);
        return shuffled[..count];
    }
}
