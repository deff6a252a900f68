using Daybook.Ledgers;
using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>Builds the command index of a <see cref="TargetJournal"/> while its records are placed.</summary>
/// <param name="ledgers">Where the runs go.</param>
/// <param name="origin">The metadata of their ledgers.</param>
/// <param name="scheduler">Makes the key of the index.</param>
internal sealed class TargetRuns(ILedgerStore ledgers, LedgerOrigin origin, Scheduler scheduler) : IDisposable
{
    /// <summary>Runs are merged only to keep the manifest small. The first owner does the rest.</summary>
    private const int MostRuns = 32;

    private readonly CommandRunStore _store = new(ledgers, origin, scheduler);
    private readonly long _key = scheduler.NewRandom().NextInt64();
    private CommandRunBuilder? _builder;

    /// <summary>Null until a run was written.</summary>
    public CommandIndex? Index { get; private set; }

    public bool IsFull => _builder is { IsFull: true };

    public void Add(RecordedCommand command, JournalOffset offset) =>
        (_builder ??= new CommandRunBuilder(_key, Index?.End ?? default, horizon: long.MinValue, notBefore: 0))
            .Add(IndexedCommand.Of(command, offset));

    /// <summary>Writes the commands that were added since the last time.</summary>
    /// <param name="end">The offset after the last record that was placed.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask WriteAsync(JournalOffset end, CancellationToken cancellationToken)
    {
        var written = _builder is null ? null : await _store.WriteAsync(_key, _builder, cancellationToken).ConfigureAwait(false);
        Dispose();
        Index = (Index ?? new CommandIndex(_key, default, default, [])).Replace([], written?.Run) with { End = end };
        while (Index.Runs.Count > MostRuns && MergePolicy.Choose([.. Index.Runs], retention: long.MaxValue) is [_, ..] runs)
        {
            OpenRun[] inputs = [.. runs.Select(run => new OpenRun(run, new RunReader(ledgers, run.Layout), null))];
            var merged = await _store.MergeAsync(_key, inputs, expires: false, cancellationToken).ConfigureAwait(false);
            Index = Index.Replace(runs, merged?.Run);
            await _store.DeleteAsync(runs.Select(run => run.Layout.Ledger)).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _builder?.Dispose();
        _builder = null;
    }
}
