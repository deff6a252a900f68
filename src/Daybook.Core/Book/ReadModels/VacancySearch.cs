using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook;

/// <summary>What one look at the book and its shared sink has found.</summary>
/// <param name="Vacant">Where the owner does not run a version of this process.</param>
/// <param name="Surveys">The versions of each projection, by name; empty if this process owns everything.</param>
/// <param name="IsUnsettled">Whether owners are changing, or some lack a version.</param>
internal sealed record VacancyFindings(List<Vacancy> Vacant, Dictionary<string, VersionSurvey> Surveys, bool IsUnsettled);

/// <summary>Compares the epochs of the partitions' owners with those that have claimed this process's versions. One user.</summary>
/// <param name="opened">The projections and their sink.</param>
/// <param name="projections">Those to look for.</param>
/// <param name="context">The book, and what earlier looks have found.</param>
internal sealed class VacancySearch(OpenProjections opened, IReadOnlyList<ProjectionId> projections, StandInContext context)
{
    private readonly Dictionary<PartitionId, FollowedManifest> _manifests = [];
    private long _epochs;
    private int _turn;

    /// <param name="away">The partitions that this process does not own.</param>
    /// <param name="isThorough">False to read only one of the manifests, which is enough to notice that owners change.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask<VacancyFindings> LookAsync(List<PartitionId> away, bool isThorough, CancellationToken cancellationToken)
    {
        if (away.Count == 0)
            return new([], [], IsUnsettled: false);
        foreach (var partition in isThorough ? away : [away[_turn = (_turn + 1) % away.Count]])
            await ManifestOf(partition).RefreshAsync(cancellationToken).ConfigureAwait(false);
        var sink = (IVersionedSink)opened.Sink;
        var stored = (await sink.ReadVersionsAsync(projections, isBackground: true, cancellationToken).ConfigureAwait(false))
            .ToLookup(checkpoint => checkpoint.Projection.Name);
        var surveys = projections.ToDictionary(each => each.Name, each => new VersionSurvey(each, stored[each.Name]));
        foreach (var (name, survey) in surveys)
            await LearnOrderAsync(name, survey, away, cancellationToken).ConfigureAwait(false);
        var unclaimed = (from name in surveys.Keys
                         from partition in away
                         where partition == opened.Host.LeadOf(name) || opened.Host.OrderOf(name) is not { IsOrdered: true }
                         where !surveys[name].IsClaimedBy(partition, opened.Host.ClaimOf(name, partition, EpochOf(partition)))
                         select (Name: name, Partition: partition)).ToList();
        var before = _epochs;
        _epochs = surveys.Values.Sum(survey => survey.Claims) + _manifests.Values.Sum(manifest => manifest.Now.Epoch.Value);
        var vacant = unclaimed.Where(
            v => Vacancies.IsVacant(opened.Host, v.Name, v.Partition, new(ManifestOf(v.Partition).Now), surveys[v.Name]));
        return new(await MeasureAsync(vacant, cancellationToken).ConfigureAwait(false), surveys, unclaimed.Count > 0 || _epochs != before);
    }

    /// <summary>All checkpoints of an ordered build have the epoch of its lead, which says nothing about the other owners. A process
    /// without a runner learns of the order and the lead here.</summary>
    private async ValueTask LearnOrderAsync(string name, VersionSurvey survey, List<PartitionId> away, CancellationToken cancellationToken)
    {
        if (opened.Host.OrderOf(name) is not { } order)
            return;
        if (!order.IsOrdered && away.Exists(each => survey.OwnOn(each) is { } own && own.Epoch != EpochOf(each)))
            await order.ReadAsync(cancellationToken).ConfigureAwait(false);
        var first = default(PartitionId);
        var isClaimedByOther = away.Contains(first) && survey.OwnOn(first)?.Epoch != EpochOf(first);
        if (order is { IsOrdered: true, Lead: null } || (order.Lead is { IsStored: false } && isClaimedByOther))
            await order.ResolveLeadAsync(cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<List<Vacancy>> MeasureAsync(
        IEnumerable<(string Name, PartitionId Partition)> vacant, CancellationToken cancellationToken)
    {
        var found = new List<Vacancy>();
        foreach (var names in vacant.GroupBy(each => each.Partition, each => each.Name))
        {
            JournalOffset end = default;
            if (!names.All(name => context.Vacancies.Has(name, names.Key)))
            {
                var ledgers = await context.Feeds.OpenLedgersAsync(names.Key, cancellationToken).ConfigureAwait(false);
                end = (await ledgers.RangeAsync(cancellationToken).ConfigureAwait(false)).End;
            }
            found.AddRange(names.Select(name => context.Vacancies.Find(name, names.Key) ?? new Vacancy(name, names.Key, end)));
        }
        return found;
    }

    private Epoch EpochOf(PartitionId partition) => ManifestOf(partition).Now.Epoch;

    private FollowedManifest ManifestOf(PartitionId partition) => _manifests.TryGetValue(partition, out var known)
        ? known
        : _manifests[partition] = context.Book.Follow(partition);
}
