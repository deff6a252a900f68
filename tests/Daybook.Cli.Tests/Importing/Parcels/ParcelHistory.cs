using System.Collections.Immutable;
using JasperFx.Events;
using JasperFx.MultiTenancy;
using Marten;
using Marten.Exceptions;

namespace Daybook.Cli.Tests.Importing.Parcels;

/// <summary>Does random things to a few streams of a Marten store, through Marten's API.</summary>
internal sealed class ParcelHistory
{
    private static readonly string[] s_texts = ["", "plain", "ö \"q\" \\ €", "$type", "{\"$values\": []}", "a_b-c"];
    private static readonly string[] s_keys = ["p1", "P1", "a/b", "ü 1", "17", "x:y"];

    private readonly DocumentStore _marten;
    private readonly ParcelSettings _settings;
    private readonly Random _random;
    private readonly HashSet<ParcelId> _live = [];

    /// <summary>Marten's last states of the archived streams, which it does not aggregate.</summary>
    private readonly Dictionary<ParcelId, List<string>?> _archived = [];

    public ParcelHistory(DocumentStore marten, ParcelSettings settings, Random random)
    {
        _marten = marten;
        _settings = settings;
        _random = random;
        string?[] tenants = settings.Tenancy == TenancyStyle.Conjoined ? [null, "north"] : [null];
        var keys = s_keys.Select((key, i) => settings.Identity == StreamIdentity.AsGuid ? $"{new Guid(i + 1, 0, 0, new byte[8])}" : key);
        Parcels = [.. from key in keys from tenant in tenants select new ParcelId(tenant, key)];
    }

    /// <summary>All streams that may be used, including those that do not exist.</summary>
    public ParcelId[] Parcels { get; }

    /// <summary>How often something has happened that may change events which an import has copied.</summary>
    public int Changes { get; private set; }

    private bool HasGuids => _settings.Identity == StreamIdentity.AsGuid;

    /// <summary>Starts a stream or appends to it.</summary>
    public async Task AppendAsync()
    {
        var parcel = Any(Parcels);
        if (_archived.ContainsKey(parcel) && !_settings.PartitionsArchive)
            return;
        if (_archived.ContainsKey(parcel) && !_live.Contains(parcel))
            Changes++;
        object[] events = [.. Enumerable.Range(0, _random.Next(1, 4)).Select(_ => NewEvent())];
        await using var session = Open(parcel);
        _ = (!_live.Contains(parcel), HasGuids, _random.Next(2) == 0) switch
        {
            (true, true, true) => session.Events.StartStream<GuidParcel>(parcel.Guid, [Packed(), .. events]),
            (true, true, false) => session.Events.StartStream(parcel.Guid, [Packed(), .. events]),
            (true, false, true) => session.Events.StartStream<TextParcel>(parcel.Key, [Packed(), .. events]),
            (true, false, false) => session.Events.StartStream(parcel.Key, [Packed(), .. events]),
            (false, true, _) => session.Events.Append(parcel.Guid, events),
            (false, false, _) => session.Events.Append(parcel.Key, events),
        };
        try
        {
            await session.SaveChangesAsync();
            _live.Add(parcel);
        }
        catch (InvalidStreamOperationException) when (_archived.ContainsKey(parcel))
        {
            // Depending on its settings, Marten sees the archived stream.
        }
    }

    /// <summary>Archives, deletes or compacts a live stream, skips one of its events, or fails to start it again.</summary>
    public async Task DisturbAsync()
    {
        if (_live.Count == 0)
            return;
        Changes++;
        var parcel = Any([.. Parcels.Where(_live.Contains)]);
        await using var session = Open(parcel);
        await (_random.Next(7) switch
        {
            < 3 when !_archived.ContainsKey(parcel) => ArchiveAsync(session, parcel),
            3 when !_archived.ContainsKey(parcel) => DeleteAsync(parcel),
            4 when !_archived.ContainsKey(parcel) => HasGuids
                ? session.Events.CompactStreamAsync<GuidParcel>(parcel.Guid)
                : session.Events.CompactStreamAsync<TextParcel>(parcel.Key),
            5 when _settings.CanSkip => SkipAsync(session, parcel),
            _ => FailAsync(parcel),
        });
        await session.SaveChangesAsync();
    }

    /// <returns>Marten's state; null if it has none.</returns>
    public async Task<List<string>?> StateAsync(ParcelId parcel)
    {
        await using var session = Open(parcel);
        ParcelLog? state = HasGuids
            ? await session.Events.AggregateStreamAsync<GuidParcel>(parcel.Guid)
            : await session.Events.AggregateStreamAsync<TextParcel>(parcel.Key);
        return state?.Log ?? _archived.GetValueOrDefault(parcel);
    }

    private async Task ArchiveAsync(IDocumentSession session, ParcelId parcel)
    {
        _archived[parcel] = await StateAsync(parcel);
        _live.Remove(parcel);
        if (HasGuids)
            session.Events.ArchiveStream(parcel.Guid);
        else
            session.Events.ArchiveStream(parcel.Key);
    }

    private Task DeleteAsync(ParcelId parcel)
    {
        _live.Remove(parcel);
        var tenant = _settings.Tenancy == TenancyStyle.Conjoined ? parcel.Tenant ?? "*DEFAULT*" : null;
        return HasGuids
            ? _marten.Advanced.Clean.DeleteSingleEventStreamAsync(parcel.Guid, tenant)
            : _marten.Advanced.Clean.DeleteSingleEventStreamAsync(parcel.Key, tenant);
    }

    private async Task SkipAsync(IDocumentSession session, ParcelId parcel)
    {
        var events = await (HasGuids ? session.Events.FetchStreamAsync(parcel.Guid) : session.Events.FetchStreamAsync(parcel.Key));
        if (events.Count > 1)
            await _marten.Storage.Database.MarkEventsAsSkipped([events[_random.Next(1, events.Count)].Sequence]);
    }

    /// <summary>Marten fills the numbers of a failed append with its tombstones.</summary>
    private async Task FailAsync(ParcelId parcel)
    {
        await using var session = Open(parcel);
        _ = HasGuids ? session.Events.StartStream(parcel.Guid, Packed()) : session.Events.StartStream(parcel.Key, Packed());
        await Assert.ThrowsAnyAsync<Exception>(() => session.SaveChangesAsync());
    }

    private IDocumentSession Open(ParcelId parcel)
    {
        var session = parcel.Tenant is null ? _marten.LightweightSession() : _marten.LightweightSession(parcel.Tenant);
        session.CorrelationId = "delivery";
        return session;
    }

    private object NewEvent() => _random.Next(5) switch
    {
        0 => Packed(),
        1 => new ParcelHandedOver(
            Some(() => _random.Next(2) == 0 ? new Carrier(Any(s_texts)) : new Courier(Any(s_texts), _random.Next(1, 9))),
            _random.Next(2) == 0 ? null : DateTimeOffset.UnixEpoch.AddTicks(_random.Next()).ToOffset(TimeSpan.FromHours(2))),
        2 => new Tombstone(Any(s_texts)),
        3 => new OldScale.Weighed(_random.Next(1, 9)),
        _ => new NewScale.Weighed(_random.Next(1, 999)),
    };

    private ParcelPacked Packed()
    {
        var labels = _random.Next(2) == 0 ? new LabelDictionary() : new Dictionary<string, string>();
        foreach (var key in Some(() => Any(["k", "key_a", "key-b", "KeyC"])))
            labels[key] = Any(s_texts);
        return new(Any(s_texts), Any([Reason.Gift, Reason.Sale]), Some(() => Some(() => _random.Next(1000) + 0.25m)), labels);
    }

    private IReadOnlyList<T> Some<T>(Func<T> item)
    {
        var items = Enumerable.Range(0, _random.Next(4)).Select(_ => item()).ToList();
        return Any<IReadOnlyList<T>>([items, items.ToArray(), items.ToImmutableList()]);
    }

    private T Any<T>(T[] items) => items[_random.Next(items.Length)];
}

internal readonly record struct ParcelId(string? Tenant, string Key)
{
    public Guid Guid => Guid.Parse(Key);

    public override string ToString() => $"'{Key}' of '{Tenant}'";
}
