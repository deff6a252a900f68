using System.Text.Json;
using Daybook.Orleans.Silo;
using Daybook.Servers.Histories;
using Daybook.Servers.Histories.Serializability;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Clients that read lists and append to them, and the history of what they saw.</summary>
internal sealed class Lists(IDaybook book)
{
    private const int UsedTogether = 5;
    private const int CallsOnEach = 500;

    private readonly HistoryRecorder<ListTransaction, ListEnd?> _calls = new();
    private int _made;

    /// <summary>How many calls have begun.</summary>
    public int Made => _made;

    /// <summary>Uses the lists until there is no more time, each call until its outcome is known.</summary>
    public Task UseAsync(int clients, CancellationToken over) =>
        Task.WhenAll(Enumerable.Range(0, clients).Select(client => UseAsync(new Random(client), over)));

    /// <summary>The history is strictly serializable, with what each call had seen.</summary>
    public async Task CheckAsync()
    {
        var lists = new Dictionary<string, Appended[]>();
        foreach (var list in Enumerable.Range(0, (_made / CallsOnEach) + UsedTogether).Select(NameOf))
            lists.Add(list, await book.Streams.ReadAsync(new StreamId($"list/{list}")).Select(BodyOf).ToArrayAsync());
        var appended = lists.Values.SelectMany(events => events).ToLookup(e => e.Value, e => e.Seen);
        var history = new History<ListTransaction, ListTransaction>(
            _calls.ToHistory().Operations.Select(call => new Operation<ListTransaction, ListTransaction>(
            call.Index, call.Process, call.Call, call.Completion, Seen(call), call.Invoked, call.Completed)));
        var result = StrictSerializabilityChecker.Check(history);
        Assert.True(result.IsStrictlySerializable, $"{result}");

        ListTransaction Seen(Operation<ListTransaction, ListEnd?> call)
        {
            var ends = call.Return is { } read ? [read] : appended[call.Call.Operations[^1].Appended!.Value].First();
            return new ListTransaction(
                call.Call.Operations.Select((o, i) => o.IsRead ? ListOperation.Read(o.Key, UpTo(ends[i], lists[o.Key])) : o));
        }
    }

    /// <summary>The list that ended so. If it never did, the result is one that no list can have been.</summary>
    private static IEnumerable<long> UpTo(ListEnd end, Appended[] list) =>
        end.Count == 0 ? [] : [.. list.Take(end.Count - 1).Select(e => e.Value), end.Last];

    private static Appended BodyOf(RecordedEvent recorded) =>
        JsonSerializer.Deserialize<Appended>(recorded.Data.Span, JsonSerializerOptions.Web)!;

    private static string NameOf(int number) => $"l{number / 3}:{number}";

    private async Task UseAsync(Random random, CancellationToken over)
    {
        var process = _calls.NewProcess();
        while (!over.IsCancellationRequested)
        {
            var number = Interlocked.Increment(ref _made);
            var keys = Enumerable.Range(number / CallsOnEach, UsedTogether).Select(NameOf).ToArray();
            random.Shuffle(keys);
            if (random.Next(3) == 0)
                await ReadAsync(process, keys[0]);
            else
                await AppendAsync(process, keys[..random.Next(1, 4)], random, number);
        }
    }

    private async Task ReadAsync(ProcessId process, string list)
    {
        var call = _calls.Invoke(process, new ListTransaction(ListOperation.Read(list)));
        call.Ok((await Patience.TryAsync(() => book.ReadAsync<ListEnd>(list))).State ?? ListEnd.None);
    }

    private async Task AppendAsync(ProcessId process, string[] lists, Random random, int value)
    {
        var written = random.Next(1, lists.Length + 1);
        var call = _calls.Invoke(process, new ListTransaction(
            [.. lists.Select(ListOperation.Read), .. lists[..written].Select(list => ListOperation.Append(list, value))]));
        Assert.IsType<Outcome.Accepted>(await book.SettleAsync(new Append(lists, written, value), CommandId.From("append", $"{value}")));
        call.Ok(null);
    }
}
