using Daybook.Core.Consumers;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Hosting.Tests.Consumers;

/// <summary>One way to consume events. A new way gets a line in <see cref="All"/>, and with that the whole contract.</summary>
/// <param name="Kind">What it declares.</param>
/// <param name="Name">Its name in statuses and waits.</param>
/// <param name="Add">Registers one that the book runs.</param>
/// <param name="RunAsync">Runs one that the application drives.</param>
internal sealed record Subject(
    ConsumerKind Kind, string? Name, Action<DaybookBuilder, Witness>? Add, Func<ConsumerBed, CancellationToken, Task>? RunAsync = null)
{
    public const string Own = "subject";

    public static Dictionary<string, Subject> All { get; } = WithOrdered(new()
    {
        ["documents"] = new(ConsumerKind.Projection, Own, (book, _) => book.AddProjection<NoteDocuments, Note>()),
        ["atomic"] = new(ConsumerKind.Projection, Own, (book, _) => book.AddProjection<AtomicDocuments, Note>()),
        ["relational"] = new(ConsumerKind.Projection, Own,
            (book, _) => book.AddProjectionWriter<NoteRows>((sink, code) => ((IRelationalSink)sink).Writer(code))),
        ["events table"] = new(ConsumerKind.Projection, "events", (book, _) => book.AddEventsTable()),
        ["reaction"] = new(ConsumerKind.Reaction, $"reaction:{Own}", (book, _) => book.AddReaction<NoteReaction>()),
        ["outlet"] = new(ConsumerKind.Outlet, $"reaction:{Own}",
            (book, witness) => Outlet.Add(book, Own, typeof(NoteOutlet), ReactionStart.Beginning, (_, _, _, _) => new NoteOutlet(witness))),
        ["timers"] = new(ConsumerKind.Timers, "reaction:timers", (book, _) => book.AddTimers().AddBehavior<RingBehavior>()),
        ["subscription"] = new(ConsumerKind.Subscription, $"subscription:{Own}", null, SubscribeAsync),
        ["reader"] = new(ConsumerKind.Reader, null, null, ReadAsync),
        ["transactions"] = new(ConsumerKind.Reader, null, null, ReadTransactionsAsync),
        ["http"] = new(ConsumerKind.Reader, null, null, RequestAsync),
        ["ordered reaction"] = new(ConsumerKind.Reaction, $"reaction:{Own}", (book, _) => book.AddReaction<OrderedReaction>()),
    });

    public int Partitions { get; init; } = 1;

    /// <summary>The events table runs none of the application's code, so nothing can hold it up or make it fail.</summary>
    public bool HasCode => Name != "events";

    /// <summary>With several partitions, these merge the journals, which is other code.</summary>
    private static Dictionary<string, Subject> WithOrdered(Dictionary<string, Subject> all)
    {
        foreach (var name in (string[])["documents", "relational", "reaction", "subscription", "reader"])
            all[$"ordered {name}"] = all.GetValueOrDefault($"ordered {name}", all[name]) with { Partitions = 3 };
        return all;
    }

    private static async Task SubscribeAsync(ConsumerBed bed, CancellationToken stop)
    {
        await foreach (var next in bed.Book.Streams.SubscribeAsync(Own, cancellationToken: stop))
        {
            if (next.Deserialize() is Written { Text: Witness.Poison })
                next.Park("It is poison.");
            else
                await bed.Witness.SeeAsync(next.Deserialize(), stop);
        }
    }

    private static async Task ReadAsync(ConsumerBed bed, CancellationToken stop)
    {
        var from = bed.Witness.Position is { } stored ? BookPosition.Parse(stored) : null;
        await foreach (var next in bed.Book.Streams.SubscribeAsync(from, cancellationToken: stop))
        {
            await bed.Witness.SeeAsync(next.Deserialize(), stop);
            bed.Witness.Position = next.Checkpoint.ToString();
        }
    }

    private static async Task ReadTransactionsAsync(ConsumerBed bed, CancellationToken stop)
    {
        var from = bed.Witness.Position is { } stored ? TransactionPosition.Parse(stored) : null;
        await foreach (var next in bed.Book.Streams.SubscribeToTransactionsAsync(from, cancellationToken: stop))
        {
            await bed.Witness.SeeAsync(next.Events[0].Deserialize(), stop);
            bed.Witness.Position = next.Checkpoint.ToString();
        }
    }

    private static async Task RequestAsync(ConsumerBed bed, CancellationToken stop)
    {
        using var client = new HttpClient { Timeout = Timeout.InfiniteTimeSpan };
        await client.GetStringAsync(new Uri(bed.Events, $"?witness&after={bed.Witness.Position}"), stop);
    }
}
