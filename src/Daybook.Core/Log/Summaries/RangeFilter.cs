using System.Text;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>
/// Tells from a summary whether a reader may need a range. A feed that gets one may leave out any event that fails it, so the reader must
/// still check the events that it gets.
/// </summary>
/// <param name="categories">The range must have one of these keys; empty for any category.</param>
/// <param name="types">The same for event types.</param>
/// <param name="tenants">The same for tenants.</param>
/// <param name="also">A range with one of these traits is read whatever its keys are.</param>
internal sealed class RangeFilter(int[] categories, int[] types, int[] tenants, RangeTraits also)
{
    /// <summary>Marks <see cref="WithoutBranches"/> in a request. No range has this trait.</summary>
    private const RangeTraits NoBranches = (RangeTraits)128;

    private RangeFilter? Other { get; init; }

    public bool NeedsTenants => tenants.Length > 0;

    /// <summary>The filter for a reader by transaction. A decision does not tell what the other partitions have prepared, and a merge
    /// waits for every record of a transaction, so it reads all ranges that have such records.</summary>
    public RangeFilter WithBranches =>
        field ??= also.HasFlag(NoBranches) ? this : new(categories, types, tenants, also | RangeTraits.Branches);

    /// <summary>The filter for a reader by transaction that knows that it needs no such records.</summary>
    public RangeFilter WithoutBranches => field ??= new(categories, types, tenants, also | NoBranches);

    /// <param name="categories">Those of an event's stream or tags; null for all.</param>
    /// <param name="types">Stored names; null for all.</param>
    /// <param name="tenant">Null for all.</param>
    /// <param name="also">What else the reader needs.</param>
    /// <returns>Null if there is no condition.</returns>
    public static RangeFilter? Of(IEnumerable<string>? categories, IEnumerable<string>? types, string? tenant, RangeTraits also) =>
        categories is null && types is null && tenant is null ? null : new(
            KeysOf(categories, SummaryKeys.OfCategory), KeysOf(types, SummaryKeys.OfType),
            KeysOf(tenant is null ? null : [tenant], SummaryKeys.OfTenant), also);

    /// <summary>The filter for a tenant's events of one type that have a stream or tag with a prefix. Each may be null.</summary>
    public static RangeFilter? OfPrefix(string? prefix, string? type, string? ofTenant = null)
    {
        var (category, tenant) = SummaryKeys.OfStream(Encoding.UTF8.GetBytes(prefix ?? ""));
        tenant ??= ofTenant is null ? null : SummaryKeys.OfTenant(Encoding.UTF8.GetBytes(ofTenant));
        return category is null && type is null && tenant is null ? null : new(
            category is null ? [] : [category.Value], KeysOf(type is null ? null : [type], SummaryKeys.OfType),
            tenant is null ? [] : [tenant.Value], RangeTraits.None);
    }

    /// <summary>The filter for the rejected commands that named one of some streams.</summary>
    public static RangeFilter OfRejections(string[] streams) => new(KeysOf(streams, SummaryKeys.OfRejected), [], [], RangeTraits.None);

    /// <summary>The filter for the ranges with one of some traits. It asks for a key that no name has, so it cannot be sent.</summary>
    public static RangeFilter OfTraits(RangeTraits traits) => new([-1], [], [], traits);

    /// <summary>A filter that also matches the ranges of another one. It is for reads in this process, and cannot be sent.</summary>
    public RangeFilter Or(RangeFilter other) => new(categories, types, tenants, also) { Other = other };

    /// <summary>Reads with the current filter, and again if that has changed meanwhile: a plugin may add a version of a type.</summary>
    public static async ValueTask<T> ReadAsync<T>(Func<RangeFilter?> current, Func<RangeFilter?, ValueTask<T>> read)
    {
        while (true)
        {
            var filter = current();
            var batch = await read(filter).ConfigureAwait(false);
            if (filter == current())
                return batch;
        }
    }

    /// <summary>Reads the filter that a request may end with.</summary>
    public static RangeFilter? Read(ref RecordDecoder decoder) => decoder.AtEnd ? null : new(
        SummaryBlock.ReadKeys(ref decoder), SummaryBlock.ReadKeys(ref decoder), SummaryBlock.ReadKeys(ref decoder),
        (RangeTraits)decoder.ReadByte());

    public void Write(RecordEncoder encoder)
    {
        SummaryBlock.WriteKeys(encoder, categories);
        SummaryBlock.WriteKeys(encoder, types);
        SummaryBlock.WriteKeys(encoder, tenants);
        encoder.WriteByte((byte)also);
    }

    public bool Matches(RangeKeys range) => (range.Traits & (also | RangeTraits.AnyEvent)) != 0 || Other?.Matches(range) == true
        || (HasAny(range.Names, categories) && HasAny(range.Names, types)
            && ((range.Traits & RangeTraits.AnyTenant) != 0 || range.Tenants is null || HasAny(range.Tenants, tenants)));

    private static bool HasAny(int[] keys, int[] wanted) => wanted.Length == 0 || keys.AsSpan().ContainsAny(wanted);

    private static int[] KeysOf(IEnumerable<string>? names, Func<ReadOnlySpan<byte>, int> keyOf) =>
        [.. (names ?? []).Select(name => keyOf(Encoding.UTF8.GetBytes(name))).Distinct().Order()];
}
