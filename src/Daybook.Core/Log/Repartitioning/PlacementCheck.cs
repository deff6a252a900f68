using Daybook.Core.Model;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Checks that a book has streams for the categories, tenants and separator that a new rule introduces. It reads names until
/// it has found them all, and writes nothing.</summary>
/// <param name="before">The rule of the book.</param>
/// <param name="rule">The new rule.</param>
internal sealed class PlacementCheck(PlacementRule before, PlacementRule rule)
{
    private const int Attempts = 3;
    private const int MostListed = 20;

    private readonly SortedSet<string> _categories = new(rule.Categories.Except(before.Categories), StringComparer.Ordinal);
    private readonly SortedSet<string> _tenants = new(rule.SpreadTenants.Except(before.SpreadTenants), StringComparer.Ordinal);
    private readonly SortedSet<string> _seen = new(StringComparer.Ordinal);
    private bool _lacksSeparator =
        rule.Separator is not null && (rule.Separator != before.Separator || !rule.Categories.SequenceEqual(before.Categories));

    private bool IsMatched => _categories.Count == 0 && _tenants.Count == 0 && !_lacksSeparator;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a part of the rule matches no stream.</exception>
    public async ValueTask RunAsync(StoredBook book, int partitions, Scheduler scheduler, CancellationToken cancellationToken)
    {
        if (IsMatched)
            return;
        var ends = new JournalEnds(book.Ledgers, book.Coordinator, partitions, _ => null, scheduler, TimeProvider.System);
        foreach (var (i, end) in (await ends.MeasureAsync(cancellationToken).ConfigureAwait(false)).Index())
        {
            await SearchAsync(() => new(book.Ledgers, book.Coordinator, new PartitionId(i), HeadMemory.Default(scheduler)), end.Next,
                cancellationToken).ConfigureAwait(false);
            if (IsMatched)
                return;
        }
        throw Unmatched();
    }

    /// <summary>The same for the streams that a new book will get.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a part of the rule matches no stream.</exception>
    public async ValueTask RunAsync(IAsyncEnumerable<StreamId> streams)
    {
        if (!IsMatched && !await streams.AnyAsync(stream => Completes(stream.Value)).ConfigureAwait(false))
            throw Unmatched();
    }

    private DaybookException Unmatched() => new(ErrorCode.InvalidArgument,
        $"The placement rule '{rule}' does not match the book's streams. {string.Join(' ', Problems())} Nothing was changed. Correct " +
        "the rule. If such streams are still to come, pass --allow-unmatched to the tool, or allowUnmatched: true to UsePlacement.");

    private static string Quoted(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"'{name}'"));

    private async ValueTask SearchAsync(Func<SourceJournal> open, JournalOffset end, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            var journal = open();
            await using var closing = journal.ConfigureAwait(false);
            try
            {
                await journal.ReadNamesAsync(end, cancellationToken).AnyAsync(Completes, cancellationToken).ConfigureAwait(false);
                return;
            }
            catch (DaybookException e) when (e.Code == ErrorCode.Truncated && attempt < Attempts)
            {
                // The owner has truncated the journal meanwhile.
            }
        }
    }

    private bool Completes(string stream)
    {
        _lacksSeparator = _lacksSeparator && !rule.HasSeparator(stream);
        if (_tenants.Count > 0 && TenantScope.Of(new StreamId(stream)).Tenant is { } tenant)
            _tenants.Remove(tenant);
        if (_categories.Count > 0 && stream.IndexOf('/', StringComparison.Ordinal) is > 0 and var slash
            && stream[..slash] is var category && !PlacementRule.IsOfEngine(category))
        {
            _categories.Remove(category);
            if (_seen.Add(category) && _seen.Count > MostListed + 1)
                _seen.Remove(_seen.Max!);
        }
        return IsMatched;
    }

    private IEnumerable<string> Problems()
    {
        if (_categories.Count > 0)
            yield return $"There are no streams to group in the category {Quoted(_categories)}" + (_seen.Count == 0 ? "."
                : $"; the book has {Quoted(_seen.Take(MostListed))}{(_seen.Count > MostListed ? " and more" : "")}.");
        if (_tenants.Count > 0)
            yield return $"There are no streams of the tenant {Quoted(_tenants)}.";
        if (_lacksSeparator)
            yield return $"No key of a grouped category contains the separator '{rule.Separator}'.";
    }
}
