using System.Reflection;

namespace Daybook.Projections;

/// <summary>How code may rely on offsets that rise in each partition.</summary>
[Flags]
internal enum OffsetUse
{
    None = 0,

    /// <summary>It reads the position of an event.</summary>
    Event = 1,

    /// <summary>It reads the partition or the offsets of a batch.</summary>
    Batch = 2,
}

/// <summary>Recognizes an <see cref="OffsetUse"/>.</summary>
internal static class OffsetUses
{
    private static readonly string[] s_adapters = ["Daybook.Core", "Daybook.EntityFrameworkCore", "Daybook.Marten", "Daybook.Postgres"];

    public static OffsetUse In(MethodBase method, IEnumerable<MemberInfo> used) =>
        s_adapters.Contains(method.Module.Assembly.GetName().Name) ? OffsetUse.None
            : used.Aggregate(OffsetUse.None, static (all, member) => all | Of(member));

    private static OffsetUse Of(MemberInfo member) => member.Name switch
    {
        "get_Position" or "Deconstruct" when member.DeclaringType == typeof(RecordedEvent) => OffsetUse.Event,
        "get_Partition" or "get_First" or "get_Next" or "Deconstruct" when member.DeclaringType == typeof(ProjectionBatch) =>
            OffsetUse.Batch,
        _ => OffsetUse.None,
    };
}
