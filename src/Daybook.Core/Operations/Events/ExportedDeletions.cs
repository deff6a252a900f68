using Daybook.Core.Model;

namespace Daybook.Core.Operations;

/// <summary>An export with copies does not carry the tombstones. So it takes the deleted aggregates out of the events that they shared,
/// or an import would give them a state again.</summary>
internal sealed class ExportedDeletions(Tombstones deleted)
{
    private static readonly byte[] s_noMembers = "{}"u8.ToArray();

    /// <summary>An event as it is exported. The first tag of a claim is its owner, which has no copy of it, and stays.</summary>
    public RecordedEvent Edit(RecordedEvent recorded)
    {
        if (deleted.Has(recorded.Stream.Value))
            return recorded with { Type = EngineEvents.Deleted, Data = s_noMembers, Tags = null, ContentType = null };
        if (recorded.Tags is not { } tags || EngineEvents.Has(recorded.Type) || !tags.Any(deleted.Has))
            return recorded;
        string[] living = [.. tags.Where(tag => !deleted.Has(tag))];
        return recorded with { Tags = living.Length > 1 ? living : null };
    }
}
