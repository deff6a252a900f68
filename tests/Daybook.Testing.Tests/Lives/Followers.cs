using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// Reads and subscribes to a tenant and to key prefixes. No follower may miss an event, read more than its group's partition, or start
/// again after a re-partitioning. The tenant's subscription parks the orders whose address does not work.
/// </summary>
internal sealed class Followers(Life life)
{
    public const string Subject = "follower";

    private readonly List<string> _repeated = [];
    private (Follower[] Followers, long[] Heads) _caughtUp = ([], []);
    private (Site? Site, Follower[] Followers, long[] Offsets) _continued = (null, [], []);
    private bool _isReplaying;

    private Deployment Deployment => life.Deployment;

    private Grouping Groups => Deployment.Site.Layout.Groups;

    private static Follower Tenant { get; } = new("audit", Scope.All[1], null);

    private Follower[] All => Groups.Categories is null ? [Tenant] :
    [
        Tenant, new($"household{life.Expected.PrefixChanges}", default, Accounts.Group),
        new($"customers{life.Expected.PrefixChanges}", Scope.All[2], Customers.Group),
    ];

    /// <summary>Whether a stored name is that of a subscription which still runs.</summary>
    public bool Has(string stored) => Array.Exists(All, follower => stored.EndsWith(follower.Name, StringComparison.Ordinal));

    /// <summary>Runs the subscriptions until they are stopped.</summary>
    public Task SubscribeAsync(CancellationToken stop)
    {
        _caughtUp = (All, [.. Deployment.Book.Partitions.Select(status => status.Head?.Value ?? 0)]);
        return Task.WhenAll(All.Select(follower => SubscribeAsync(follower, stop)));
    }

    /// <summary>Notes the last mark that all subscriptions had passed in the former book. No reader passes the very last.</summary>
    public void Repartitioned()
    {
        var former = Deployment.Book.Storage.Value!.Former!;
        var passed = former.Marks.SkipLast(1).LastOrDefault(mark => _caughtUp.Heads.Index().All(head => mark[head.Index] <= head.Item));
        _continued = passed is null ? (null, [], []) : (Deployment.Site, _caughtUp.Followers, passed[former.Partitions..]);
    }

    /// <returns>Whether an event was parked.</returns>
    public async Task<bool> ReplayParkedAsync()
    {
        var streams = Tenant.StreamsIn(Deployment.Book);
        var before = await streams.ParkedAsync(Tenant.Name);
        foreach (var parked in before)
            await streams.ReplayAsync(parked);
        _isReplaying = true;
        await life.Clients.SubscribeAsync();
        _isReplaying = false;
        var left = (await streams.ParkedAsync(Tenant.Name)).Where(each => !life.Expected.HasLostEvents || each.IsReplaying).ToList();
        return left.Count == 0 ? before.Count > 0
            : throw new DifferenceException([new Difference(Subject, "parked after a replay", "", string.Join(", ", left))]);
    }

    public async Task CompareAsync(Inspection inspection, IReadOnlyList<FeedBatch> kept)
    {
        foreach (var follower in All)
        {
            var wanted = Wanted(follower, kept);
            await CompareReaderAsync(inspection, follower, [.. wanted.Select(each => each.Name)]);
            var parked = (await follower.StreamsIn(inspection.Book).ParkedAsync(follower.Name))
                .Select(each => Follower.PlaceOf(each.Stream, each.Version)).ToList();
            var missing = wanted.Where(each => !inspection.Outside.Effects.Received.Contains($"{follower.Name} {each.Name}")
                && !parked.Contains(Follower.PlaceOf(each.Recorded.Stream, each.Recorded.Version)));
            inspection.Expect(Subject, $"{follower.Name} has missed", "", string.Join(", ", missing.Select(each => each.Name)));
            inspection.Expect(Subject, $"{follower.Name} has parked twice", parked.Distinct().Count(), parked.Count);
        }
        inspection.Expect(Subject, "has started again at", "", string.Join(", ", _repeated));
    }

    private async Task CompareReaderAsync(Inspection inspection, Follower follower, string[] wanted)
    {
        var read = await follower.StreamsIn(inspection.Book).ReadAllAsync(filter: follower.Filter).ToListAsync();
        var names = read.ConvertAll(each => Follower.NameOf(each.Recorded, each.Deserialize));
        inspection.Expect(Subject, $"{follower.Name} has not read", "", string.Join(", ", wanted.Except(names)));
        if (!inspection.HasLostEvents)
            inspection.Expect(Subject, $"{follower.Name} has also read", "", string.Join(", ", names.Except(wanted)));
        if (follower.HasOnePartition(Groups) && read is [.., var last])
            inspection.Expect(Subject, $"{follower.Name} has read partitions", 1,
                last.Checkpoint.Places.ToArray().Count(place => place != default));
    }

    /// <summary>Notices and copies of tagged events may be truncated in the follower's partition and kept in another.</summary>
    private List<(string Name, RecordedEvent Recorded)> Wanted(Follower follower, IReadOnlyList<FeedBatch> kept)
    {
        var codec = Deployment.Book.Client.Models.Now.Codec;
        return
        [
            .. kept.SelectMany(batch => batch.Events).Where(e => !EngineEvents.Has(e.Type) && IsWanted(e))
                .Select(e => (Follower.NameOf(e, () => BodyOf(e)), e)),
        ];

        object BodyOf(RecordedEvent e) => codec.Read(e);

        bool IsWanted(RecordedEvent e) => follower.Wants(e.Stream, Groups) || (!life.Expected.HasLostEvents
            && (e.Type == DataSubjectForgotten.Type ? Scope.Of(new StreamId(((DataSubjectForgotten)BodyOf(e)).Subject)) == follower.Scope
                : e.Tags?.Any(tag => follower.Wants(new StreamId(tag), Groups)) == true));
    }

    private async Task SubscribeAsync(Follower follower, CancellationToken stop)
    {
        var (streams, outside) = (follower.StreamsIn(Deployment.Book), Deployment.Outside);
        var continues = !_isReplaying && _continued.Site == Deployment.Site && _continued.Followers.Contains(follower);
        await foreach (var e in streams.SubscribeAsync(follower.Name, follower.Filter, BookPosition.Beginning, stop))
        {
            var (name, at) = ($"{follower.Name} {Follower.NameOf(e.Recorded, e.Deserialize)}", e.Recorded.Position);
            if (continues && at.Offset.Value < _continued.Offsets[at.Partition.Value])
                _repeated.Add(name);
            if (!_isReplaying && e.Deserialize() is Placed { AddressWorks: false })
                e.Park("The address does not work.");
            else
                outside.Effects = outside.Effects with { Received = outside.Effects.Received.Add(name) };
        }
    }
}
