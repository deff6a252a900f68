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

    /// <summary>Code that cannot be read may use the offsets of whatever it is given.</summary>
    public static OffsetUse In(MethodBase method, IReadOnlyList<MemberInfo> used, EventEscapes escapes) =>
        s_adapters.Contains(method.Module.Assembly.GetName().Name)
            ? OffsetUse.None
            : escapes.EventsHandedOverBy(used.OfType<MethodInfo>())
                .Select(static type => type == typeof(ProjectionBatch) ? OffsetUse.Batch : OffsetUse.Event)
                .Concat(used.Select(Of)).Aggregate(OffsetUse.None, static (all, use) => all | use);

    private static OffsetUse Of(MemberInfo member) => member.Name switch
    {
        "get_Position" or "Deconstruct" when member.DeclaringType == typeof(RecordedEvent) => OffsetUse.Event,
        "get_Partition" or "get_First" or "get_Next" or "Deconstruct" when member.DeclaringType == typeof(ProjectionBatch) =>
            OffsetUse.Batch,
        _ => OffsetUse.None,
    };
}
