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

    private readonly long _key = scheduler.NewRandom().NextInt64();
    private CommandRunBuilder? _builder;

    /// <summary>Null until a run was written.</summary>
    public CommandIndex? Index { get; private set; }

    public bool IsFull => _builder is { IsFull: true };

    private CommandRunStore Store =>
        field ??= new(origin, (metadata, fill, token) => WriteLedgerAsync(ledgers, metadata, fill, token), scheduler);

    public void Add(RecordedCommand command, JournalOffset offset) =>
        (_builder ??= new CommandRunBuilder(_key, Index?.End ?? default, horizon: long.MinValue, notBefore: 0))
            .Add(IndexedCommand.Of(command, offset));

    /// <summary>Writes the commands that were added since the last time.</summary>
    /// <param name="end">The offset after the last record that was placed.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask WriteAsync(JournalOffset end, CancellationToken cancellationToken)
    {
        var written = _builder is null ? null : await Store.WriteAsync(_key, _builder, cancellationToken).ConfigureAwait(false);
        Dispose();
        Index = (Index ?? new CommandIndex(_key, default, default, [])).Replace([], written?.Run) with { End = end };
        while (Index.Runs.Count > MostRuns && MergePolicy.Choose([.. Index.Runs], retention: long.MaxValue) is [_, ..] runs)
        {
            OpenRun[] inputs = [.. runs.Select(run => new OpenRun(run, new RunReader(ledgers, run.Layout), null))];
            var merged = await Store.MergeAsync(_key, inputs, expires: false, cancellationToken).ConfigureAwait(false);
            Index = Index.Replace(runs, merged?.Run);
            foreach (var run in runs)
                await ledgers.DeleteAsync(run.Layout.Ledger, cancellationToken).ConfigureAwait(false);
        }
    }

    public void Dispose()
    {
        _builder?.Dispose();
        _builder = null;
    }

    /// <summary>There is no manifest to note the ledger in. The next attempt deletes all ledgers of an interrupted one.</summary>
    public static async ValueTask<LedgerId> WriteLedgerAsync(
        ILedgerStore ledgers, LedgerOrigin metadata, Func<ILedgerWriter, ValueTask> fill, CancellationToken cancellationToken)
    {
        var writer = await ledgers.CreateAsync(metadata.ToBytes(), cancellationToken).ConfigureAwait(false);
        await using var closing = writer.ConfigureAwait(false);
        await fill(writer).ConfigureAwait(false);
        return writer.Id;
    }
}
