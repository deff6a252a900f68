using Daybook.Servers.Histories;
using Daybook.Servers.Histories.Serializability;
using Daybook.Testing.Clusters;
using Daybook.Testing.Simulation;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Compares what handlers saw and what clients were told with the streams of the wallets (invariants T9, T14, T15).</summary>
internal sealed class HotAccountsCheck(Views views, List<Answer> answers)
{
    /// <summary>The views that are committed in each wallet, in order.</summary>
    private readonly Dictionary<string, List<long>> _histories = [];
    private readonly Dictionary<(string Wallet, long View), RecordedEvent> _events = [];

    private IEnumerable<View> Committed => _events.Keys.Select(key => key.View).Distinct().Select(view => views[view]);

    /// <returns>How many committed commands followed another one in a batch.</returns>
    public static async Task<int> RunAsync(SimulatedCluster cluster, Views views, List<Answer> answers)
    {
        var check = new HotAccountsCheck(views, answers);
        foreach (var wallet in HotAccounts.Payers.Append(HotAccounts.Fees))
            await check.ReadAsync(cluster, wallet).ConfigureAwait(false);
        check.CheckAccepted();
        check.CheckCommits();
        foreach (var answer in answers)
            check.Check(answer, cluster.IsOrdered);
        check.CheckDonations((await cluster.ReadAsync<Charity>(WalletHandlers.Charity).ConfigureAwait(false)).State?.Views ?? []);
        check.CheckOrder();
        return check.CountBatched();
    }

    private static void Expect(bool holds, Func<string> otherwise)
    {
        if (!holds)
            throw new SimulationException($"batches: {otherwise()}");
    }

    /// <summary>The state comes from the cache or a snapshot, and the events from the chain of records. They must agree.</summary>
    private async Task ReadAsync(SimulatedCluster cluster, string wallet)
    {
        var read = await cluster.ReadAsync<Wallet>(wallet).ConfigureAwait(false);
        var history = _histories[wallet] = [.. read.State?.Views ?? []];
        var events = await cluster.InsistAsync(book => book.Streams.ReadAsync(read.Stream).ToListAsync()).ConfigureAwait(false);
        var booked = events.FindAll(e => e.Type == "sim.booked");
        Expect(events.Count == read.Version.Value && booked.Count == history.Count,
            () => $"{wallet} is at version {read.Version} after {history.Count} bookings, and its stream has {events.Count} events");
        foreach (var (view, e) in history.Zip(booked))
            Expect(_events.TryAdd((wallet, view), e), () => $"{views[view]} is in {wallet} twice");
    }

    private void CheckAccepted()
    {
        foreach (var answer in answers)
        {
            if (answer.Result is not Outcome.Accepted accepted || ViewOf(answer) is not { } view)
                continue;
            Expect(_events.TryGetValue((view.Wallets[0].Key, view.Number), out var e), () => $"{view} was accepted, and is not committed");
            Expect((accepted.Position, accepted.Version) == (e!.Position, e.Version), () => $"{answer} is recorded as {e}");
        }
    }

    private void CheckCommits()
    {
        foreach (var view in Committed)
        {
            Expect(view.Wallets.All(one => _events.ContainsKey((one.Key, view.Number))), () => $"{view} is committed in part");
            Expect(view.Wallets.All(one => _histories[one.Key].Take(one.History.Length + 1).SequenceEqual(one.History.Add(view.Number))),
                () => $"{view} is committed on other states than it saw");
        }
        foreach (var command in Committed.GroupBy(view => view.Ticket))
            Expect(command.Count() == 1, () => $"a command is committed twice: {string.Join(" and ", command)}");
    }

    private void Check(Answer answer, bool isOrdered)
    {
        var (view, mustFail) = (ViewOf(answer), answer.Command is Spend { Twist: > Twist.Donates });
        Expect(view is null || view.Ticket == answer.Ticket, () => $"{answer} is the answer for {view}");
        Expect(answer.Result is not Outcome || answers.Find(one => one.Ticket == answer.Ticket && one.Result is Outcome)!.Result
            .Equals(answer.Result), () => $"{answer} differs from the outcome of the other attempt");
        Expect(answer.Result is not DaybookException || mustFail, () => $"{answer} failed through no fault of its own");
        Expect(answer.Result is not Outcome.Accepted || !mustFail, () => $"{answer} should have failed");
        if (answer.Result is Outcome.Accepted)
            return;
        Expect(Committed.All(one => one.Ticket != answer.Ticket), () => $"{answer} is committed");
        if (isOrdered && answer.Result is DaybookException)
            return; // other partitions grant states that are not durable yet, and only a record is ordered after those
        var what = answer.Result switch { Outcome => "a rejection", View => "a read", _ => "an error" };
        Expect(view is null || view.Wallets.All(one => _histories[one.Key].Take(one.History.Length).SequenceEqual(one.History)),
            () => $"{what} saw a state that was not committed: {view}");
    }

    private void CheckDonations(long[] received)
    {
        var given = answers.Where(answer => answer is { Command: Spend { Twist: Twist.Donates }, Result: Outcome.Accepted })
            .Select(answer => ViewOf(answer)!.Number).Distinct().Order().ToArray();
        Expect(received.Order().SequenceEqual(given),
            () => $"the charity has [{string.Join(' ', received)}], and was given [{string.Join(' ', given)}]");
    }

    private void CheckOrder()
    {
        var operations = answers.Where(answer => ViewOf(answer) is not null).DistinctBy(ViewOf).Select((answer, i) =>
        {
            var view = ViewOf(answer)!;
            var appends = view.Wallets.Where(_ => answer.Result is Outcome.Accepted).Select(w => ListOperation.Append(w.Key, view.Number));
            var transaction = new ListTransaction(view.Wallets.Select(w => ListOperation.Read(w.Key, w.History)).Concat(appends));
            return new Operation<ListTransaction, ListTransaction>(
                i, new ProcessId(i), transaction, Completion.Ok, transaction, answer.Began, answer.Ended);
        });
        var result = StrictSerializabilityChecker.Check(new History<ListTransaction, ListTransaction>(operations));
        Expect(result.IsStrictlySerializable, () => $"{result}");
    }

    /// <summary>A transaction across partitions cannot commit in the turn that decides it, so the next one was batched with it.</summary>
    private int CountBatched()
    {
        var fees = _histories[HotAccounts.Fees].ConvertAll(view => views[view]);
        return fees.Zip(fees.Skip(1)).Count(pair => pair.First.Time == pair.Second.Time
            && pair.First.Wallets.DistinctBy(one => _events[(one.Key, pair.First.Number)].Position.Partition).Count() > 1);
    }

    /// <returns>Null for an error that does not depend on any state.</returns>
    private View? ViewOf(Answer answer) => answer.Result switch
    {
        Outcome.Accepted accepted => views[(long)accepted.Result!],
        Outcome.Rejected rejected => views.NamedIn(rejected.Detail!),
        DaybookException error => views.NamedIn(error.Message),
        _ => (View)answer.Result,
    };
}
