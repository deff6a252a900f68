using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Checks that each placement group is in one partition, and that a command within a group is one record.</summary>
internal static class GroupAudit
{
    private const string Subject = "placement";

    public static void Compare(Inspection inspection, Grouping groups, IEnumerable<FeedBatch> kept)
    {
        var events = kept.SelectMany(batch => batch.WithCopies ?? batch.Events).ToList();
        var split = events.GroupBy(e => groups.GroupOf(e.Stream))
            .Where(group => group.Key is not null && group.DistinctBy(e => e.Position.Partition).Count() > 1);
        inspection.Expect(Subject, "of groups in several partitions", "", string.Join(' ', split.Select(group => group.Key)));

        var slow = events.Where(IsWrittenHere).GroupBy(e => e.Metadata.CommandId)
            .Where(command => command.DistinctBy(e => e.Position).Count() > 1 && IsWithinGroup(command));
        inspection.Expect(Subject, "of commands within a group that have several records", "",
            string.Join(", ", slow.Select(command => string.Join(' ', command.Select(e => e.Stream)))));

        // Re-partitioning keeps the records of a transaction apart.
        bool IsWrittenHere(RecordedEvent e) => inspection.Book.Storage.Value!.Former is not { } former
            || e.Position.Offset.Value >= former.Marks[^1][former.Partitions + e.Position.Partition.Value];

        // A tenant's command counts whatever its streams are called, so that a claim or a tag outside the group shows.
        bool IsWithinGroup(IEnumerable<RecordedEvent> command) => groups.Tenants.Contains(command.First().Metadata.Tenant)
            || command.Select(e => groups.GroupOf(e.Stream)).Distinct().ToList() is [not null];
    }
}
