using Daybook.Core.Log;

namespace Daybook;

/// <summary>The rules that say which book a cluster serves, and which members get its partitions.</summary>
/// <param name="members">The members, oldest first.</param>
/// <param name="own">The status of this node.</param>
internal sealed class MemberView<TNode>(IReadOnlyList<KnownNode<TNode>> members, NodeStatus own)
    where TNode : notnull
{
    /// <summary>
    /// The member whose book is the cluster's: the first that was admitted. In a new cluster it is the first that has opened a book, once
    /// all have responded. Null until then.
    /// </summary>
    public KnownNode<TNode>? Reference =>
        Comparable.FirstOrDefault(each => each.Status is { IsAdmitted: true })
        ?? (members.All(each => each.Status is not null) ? Comparable.FirstOrDefault(each => each.Status!.Book is not null) : null);

    /// <summary>The members that get partitions. If none can serve, those that come closest keep trying, and report why.</summary>
    public IReadOnlyList<KnownNode<TNode>> Serving => field ??= FindServing();

    /// <summary>Another id at the same location is no wrong configuration: the book has got a new id, as after an accepted loss. The store
    /// stops the members that have the old one.</summary>
    private IEnumerable<KnownNode<TNode>> Comparable =>
        members.Where(each => each.Status is not { Location: { } location } status || location != own.Location || status.Book == own.Book);

    /// <inheritdoc cref="NodeReach.Mismatch"/>
    public string? FindMismatch()
    {
        if (own.Sink is { } sink && Serving.Select(each => each.Status!.Sink ?? sink).FirstOrDefault(each => each != sink) is { } shared)
            return $"Its read models are in {sink} instead of {shared}. Give all silos the same database and schema.";
        if (own.SinkMatch == SinkMatch.Other)
            return $"It does not share its read models in {own.Sink} with the other silos. Give all silos the same database server.";
        return Serving.SelectMany(each => own.Lacks(each.Status!)).Distinct().ToList() is [_, ..] lacking
            ? $"It lacks the aggregates {string.Join(", ", lacking)}. Register their handlers, or call RetireCategory."
            : null;
    }

    /// <summary>Whether a member that has the coordinator waits for a partition, or owns it.</summary>
    public bool IsWantedByHealthy(PartitionId partition) =>
        Serving.Any(each => each.Status is { Impairment: < Impairment.Ledgers } status && status.Wants(partition));

    /// <summary>A node that was proven stays until it withdraws, because its problem may be everybody's.</summary>
    private static int Rank(NodeStatus status) =>
        status.IsProven && status.Impairment != Impairment.Program ? (int)Impairment.None : (int)status.Impairment;

    private List<KnownNode<TNode>> FindServing()
    {
        var present = members.Where(each => each.DoubtedFor < ServingTimes.Grace && !each.IsSuspected
            && each.Status is { IsAdmitted: true, HasWithdrawn: false } status && status.HasBookOf(own));
        var best = present.GroupBy(each => Rank(each.Status!)).MinBy(group => group.Key)?.ToList() ?? [];
        var sink = best.Select(each => each.Status!.Sink).FirstOrDefault(location => location is not null);
        best.RemoveAll(each => (each.Status!.Sink ?? sink) != sink);
        best = best.GroupBy(each => each.Status!.SinkMatch).MinBy(group => group.Key)?.ToList() ?? [];
        var complete = best.FindAll(
            each => !best.Exists(other => each.Status!.Lacks(other.Status!).Any() && !other.Status!.Lacks(each.Status).Any()));
        return complete is [] ? best : complete;
    }
}
