using Daybook.Core.Model;
using Daybook.Core.Modeling;

namespace Daybook.Core.Features;

/// <summary>Finds out in bulk which values of some aggregates lack their claims, as far as a <see cref="JournalFold"/> can.</summary>
internal sealed class ClaimSurvey(CheckedBook book, AggregateModel aggregate)
{
    private readonly UniqueRule[] _rules = aggregate.Unique!.Rules;
    private readonly Dictionary<StreamId, string?[]> _values = [];

    /// <summary>The claim of an aggregate's value. It loads the key of the hash if that is needed.</summary>
    public static async ValueTask<StreamId> ClaimOfAsync(
        CheckedBook book, AggregateModel aggregate, UniqueRule rule, StreamId stream, string value, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return rule.ClaimOf(aggregate, value, rule.ScopeOf(stream), book.Models.Claims.Stage).Stream;
            }
            catch (LoadNeededException needed)
            {
                await LoadNeededException.LoadAsync([needed], cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <returns>For each aggregate that was read and has valid values, the value of each property; null if there is nothing to claim.
    /// </returns>
    public async Task<IReadOnlyDictionary<StreamId, string?[]>> RunAsync(ListedStream[] streams, CancellationToken cancellationToken)
    {
        await FoldAsync(aggregate, streams.Select(each => (each.Stream, each.Version)), AddValues, cancellationToken).ConfigureAwait(false);
        for (var rule = 0; rule < _rules.Length; rule++)
            await RemoveClaimedAsync(rule, cancellationToken).ConfigureAwait(false);
        return _values;
    }

    private void AddValues(StreamId stream, object? state)
    {
        var values = new string?[_rules.Length];
        foreach (var (index, rule) in _rules.Index())
        {
            var value = values[index] = rule.ValueOf(state, out var failure);
            if (failure is not null || (value is not null && rule.FlawOf(value, rule.ScopeOf(stream)) is not null))
                return;
        }
        _values[stream] = values;
    }

    private async Task RemoveClaimedAsync(int rule, CancellationToken cancellationToken)
    {
        var claims = new HashSet<(StreamId Claim, string? Owner)>();
        foreach (var (stream, values) in _values)
        {
            if (values[rule] is not { } value)
                continue;
            var claim = await ClaimOfAsync(book, aggregate, _rules[rule], stream, value, cancellationToken).ConfigureAwait(false);
            claims.Add((claim, stream.Value));
        }
        var wanted = claims.Select(each => (each.Claim, JournalFold.Latest)).Distinct();
        await FoldAsync(_rules[rule].Claims, wanted, RemoveIfClaimed, cancellationToken).ConfigureAwait(false);

        void RemoveIfClaimed(StreamId claim, object? state)
        {
            if (state is UniqueValue { Owner: { } owner } && claims.Contains((claim, owner)))
                _values[new StreamId(owner)][rule] = null;
        }
    }

    private async Task FoldAsync(
        AggregateModel model, IEnumerable<(StreamId Stream, long Version)> streams, Action<StreamId, object?> found,
        CancellationToken cancellationToken)
    {
        foreach (var some in streams.GroupBy(each => book.Partitions.Map.Of(each.Stream)))
            await new JournalFold(book, model, some.ToDictionary(), found).RunAsync(some.Key, cancellationToken).ConfigureAwait(false);
    }
}
