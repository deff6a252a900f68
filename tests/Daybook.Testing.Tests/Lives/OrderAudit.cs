using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Checks that no operation changes the order of commands, and that projections, live or rebuilt, saw what readers see.</summary>
internal static class OrderAudit
{
    public const string Subject = "sequence";

    public static async Task CompareAsync(Inspection inspection, ExpectedBook expected)
    {
        var (streams, before) = (inspection.Book.Streams, expected.History.Sequence);
        var records = await streams.ReadAllAsync().Select(each => each.Recorded).ToListAsync();
        var commands = NamesOf(await streams.ReadTransactionsAsync()
            .Where(each => each.IsComplete).SelectMany(each => each.Events).Select(each => each.Recorded).ToListAsync());
        expected.History = expected.History with { Sequence = before.AddRange(commands.Except(before)) };
        var moved = expected.History.Sequence.Intersect(commands).Zip(commands).FirstOrDefault(pair => pair.First != pair.Second);
        inspection.Expect(Subject, "of commands", moved.First, moved.Second);
        Expect<CommandDigest>(inspection, CommandDigests.Name, expected.History.Sequence, document => document?.Value);
        // Without numbers, the order by record depends on the events that a reader filters out.
        Expect<RecordDigest>(inspection, RecordDigests.Name, NamesOf(records), document => document?.Value,
            isFixed: records.TrueForAll(each => each.Sequence.IsStored));
    }

    private static List<string> NamesOf(List<RecordedEvent> events) => [.. events.Where(Digest.Includes).Select(Digest.NameOf)];

    /// <summary>A build from below level 0.5.0 has no order, and any build may have seen events that no audit has.</summary>
    private static void Expect<TDocument>(
        Inspection inspection, string projection, IEnumerable<string> events, Func<TDocument?, Digest?> digestOf, bool isFixed = true)
        where TDocument : class
    {
        var isOrdered = isFixed && (inspection.Book.Partitions.Count == 1 || inspection.Book.Projections.Status
            .Any(status => status.Projection.Name == projection && status.Order != ProjectionOrder.ByPartition));
        var read = Digest.Of(events);
        inspection.ExpectDocument<TDocument>(projection, projection, read, document =>
            digestOf(document) is var found && (found?.Count == read?.Count ? isOrdered : !inspection.HasLostEvents) ? found : read);
    }
}
