using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>Collects the keys of events. A key is a short hash of a category, a stored type name or a tenant; stored summaries depend on
/// it. A collision only makes a reader read more.</summary>
internal sealed class SummaryKeys
{
    public const int Mask = (1 << 20) - 1;

    private const int MostKeys = 1024;

    private static readonly byte[] s_tenantMark = Encoding.UTF8.GetBytes(TenantScope.Mark);

    private readonly List<int> _names = [];
    private readonly List<int> _tenants = [];

    public RangeTraits Traits { get; set; }

    public static int OfCategory(ReadOnlySpan<byte> category) => (int)Crc32C.Append(1, category) & Mask;

    public static int OfType(ReadOnlySpan<byte> type) => (int)Crc32C.Append(2, type) & Mask;

    public static int OfTenant(ReadOnlySpan<byte> tenant) => (int)Crc32C.Append(3, tenant) & Mask;

    /// <summary>The key of a stream that a rejected command named. The empty name stands for a record that names none.</summary>
    public static int OfRejected(ReadOnlySpan<byte> stream) => (int)Crc32C.Append(4, stream) & Mask;

    /// <summary>The keys that a stream's name has, or that all names with a prefix have; null where there is none.</summary>
    public static (int? Category, int? Tenant) OfStream(ReadOnlySpan<byte> name)
    {
        if (name.IndexOf((byte)'/') is not (>= 0 and var slash))
            return default;
        var key = name[(slash + 1)..];
        return (OfCategory(name[..slash]),
            key.StartsWith(s_tenantMark) && key.IndexOf((byte)'/') is >= 0 and var end ? OfTenant(key[s_tenantMark.Length..end]) : null);
    }

    /// <summary>Adds the events of a record.</summary>
    public void Add(EventGroups groups)
    {
        while (groups.Left > 0)
        {
            var group = groups.Next();
            AddStream(group.Stream);
            if (group.HasExpired)
                Traits |= RangeTraits.Expired;
            else
                AddEvents(group);
        }
    }

    /// <summary>Adds the result of <see cref="RejectionHeaders.StreamsIn"/>.</summary>
    public void AddRejected(ReadOnlySpan<byte> streams)
    {
        foreach (var stream in streams.Split(RejectionHeaders.Separator))
            Add(_names, OfRejected(streams[stream]), RangeTraits.AnyEvent);
    }

    public void Add(RangeKeys keys)
    {
        Traits |= keys.Traits;
        foreach (var name in keys.Names)
            Add(_names, name, RangeTraits.AnyEvent);
        foreach (var tenant in keys.Tenants!)
            Add(_tenants, tenant, RangeTraits.AnyTenant);
    }

    /// <summary>Returns what was collected, and starts again.</summary>
    public RangeKeys Take()
    {
        _names.Sort();
        _tenants.Sort();
        var keys = new RangeKeys(
            Traits, (Traits & RangeTraits.AnyEvent) == 0 ? [.. _names] : [], (Traits & RangeTraits.AnyTenant) == 0 ? [.. _tenants] : []);
        _names.Clear();
        _tenants.Clear();
        Traits = RangeTraits.None;
        return keys;
    }

    private void AddEvents(EventGroup group)
    {
        var events = new RecordDecoder(group.Events);
        var isOfPartition = EngineEvents.IsPartitionStream(group.Stream);
        for (var i = 0; i < group.Count; i++)
        {
            var stored = StoredEvent.Read(ref events);
            Add(_names, OfType(stored.Type), RangeTraits.AnyEvent);
            if (isOfPartition && !EngineEvents.Has(TypeNames.Of(stored.Type)))
                Traits |= RangeTraits.Notices;
            for (var at = 0; stored.Attributes.TryReadTag(ref at, out var tag);)
                AddStream(tag);
        }
    }

    private void AddStream(ReadOnlySpan<byte> name)
    {
        var (category, tenant) = OfStream(name);
        if (category is not null)
            Add(_names, category.Value, RangeTraits.AnyEvent);
        if (tenant is not null)
            Add(_tenants, tenant.Value, RangeTraits.AnyTenant);
    }

    private void Add(List<int> keys, int key, RangeTraits overflow)
    {
        if ((Traits & overflow) != 0 || keys.Contains(key))
            return;
        if (keys.Count < MostKeys)
            keys.Add(key);
        else
            Traits |= overflow;
    }
}
