using Daybook.Scheduling;

namespace Daybook.Core.Log;

/// <summary>
/// The changes that an owner makes to its command index. Each writes at most one run, then the manifest, and only then deletes the runs
/// that it replaces (<see cref="SideLedgers"/>). Callers keep concurrent changes to different runs.
/// </summary>
/// <param name="journal">The owner's journal.</param>
/// <param name="runs">Its open runs.</param>
/// <param name="clock">Tells what is past the retention.</param>
/// <param name="scheduler">Lets other work run in between.</param>
/// <param name="warn">Receives damage that the backfill has skipped.</param>
internal sealed class IndexEditor(Journal journal, OpenRuns runs, RetentionClock clock, Scheduler scheduler, Action<Exception> warn)
{
    private CommandRunStore Store => field ??= journal.NewRunStore();

    /// <summary>Indexes the next records before the end of an entry, as many as one run takes.</summary>
    /// <param name="index">The index, or an empty one for a journal that has none.</param>
    /// <param name="last">The entry.</param>
    /// <param name="appended">May have their commands.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask ExtendAsync(
        CommandIndex index, JournalEntry last, AppendedCommands appended, CancellationToken cancellationToken)
    {
        var (from, uptime) = (Later(index.End, journal.Manifest.Start), clock.Uptime);
        // Only a repair leaves more to index than an owner keeps in memory, and that may be a journal of years.
        var horizon = last.Frame.Next.Value - from.Value > CommandIndex.MostInMemory ? clock.Horizon : clock.CertainHorizon;
        using var builder = new CommandRunBuilder(index.Key, from, horizon, clock.NotBefore(from, index.Newest))
        {
            Common = new CommonFilterWriter(runs.Common),
        };
        await builder.TakeAsync(appended, last.Frame.Next, scheduler, cancellationToken).ConfigureAwait(false);
        var written = Stamp(await BuildAsync(index, builder, last.Frame.Next, cancellationToken).ConfigureAwait(false), uptime);
        var (end, entry) = (builder.Next, builder.Next == last.Frame.Next ? new IndexedEntry(last.Ledger, last.Entry) : null);
        await CommitAsync(now => (now ?? index).Replace([], written?.Run) with { End = end, Last = entry }, written, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Indexes the records before the start of the index, as many as one run takes.</summary>
    /// <param name="index">The index.</param>
    /// <param name="enough">After so many commands, or one that is past the retention, it is no longer adopting.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>How many commands they had.</returns>
    public async ValueTask<int> BackfillAsync(CommandIndex index, int enough, CancellationToken cancellationToken)
    {
        var from = Later(index.Start.Plus(-Math.Min(index.Start.Value, CommandRunBuilder.MostRecords)), journal.Manifest.Start);
        using var builder = await ReadBackAsync(index, from, cancellationToken).ConfigureAwait(false);
        from = builder.Run.From;
        var written = Stamp(await Store.WriteAsync(index.Key, builder, cancellationToken).ConfigureAwait(false), clock.Uptime);
        var isAdopting = index.IsAdopting && from > journal.Manifest.Start && builder.Seen < enough && !builder.HasSeenExpired;
        await CommitAsync(now => now!.Replace([], written?.Run) with { Start = from, IsAdopting = isAdopting }, written, cancellationToken)
            .ConfigureAwait(false);
        return builder.Seen;
    }

    /// <summary>Builds the first part of a run again from the journal. The old run keeps the rest of its range.</summary>
    /// <param name="run">A run without outcomes.</param>
    /// <param name="end">Where to stop at the latest.</param>
    /// <param name="withOutcomes">Whether the new run shall outlive the records.</param>
    /// <param name="cancellationToken">Stops it.</param>
    public async ValueTask RebuildAsync(CommandRun run, JournalOffset end, bool withOutcomes, CancellationToken cancellationToken)
    {
        var (index, horizon) = (journal.Manifest.Commands!, run.IsExpired ? long.MaxValue : long.MinValue);
        using var builder = new CommandRunBuilder(index.Key, Later(run.From, journal.Manifest.Start), horizon, run.Newest)
        {
            HasOutcomes = withOutcomes,
            KeepsSources = ResultSources.AreAllowedIn(journal.Manifest),
        };
        var written = Stamp(
            await BuildAsync(index, builder, end < run.End ? end : run.End, cancellationToken).ConfigureAwait(false), run.Uptime);
        var rest = run with { From = builder.Next };
        await CommitAsync(now => now!.Replace([run], written?.Run, rest), written, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Replaces runs by one, which has only the permanent ids if they have expired.</summary>
    public async ValueTask MergeAsync(CommandRun[] merged, bool expires, CancellationToken cancellationToken)
    {
        var current = runs.Current;
        OpenRun[] inputs = [.. merged.Select(run => current.All.First(open => open.Run == run))];
        var written = await Store.MergeAsync(current.Index!.Key, inputs, expires, cancellationToken).ConfigureAwait(false);
        if (written is not null && Array.TrueForAll(inputs, input => input.Common is not null))
            written = written with { Common = [.. inputs.SelectMany(input => input.Common!).Distinct()] };
        await CommitAsync(now => now!.Replace(merged, written?.Run), written, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Replaces a run if an editor changes any of its outcomes.</summary>
    public async ValueTask EditAsync(OpenRun open, IRecordEditor editor, CancellationToken cancellationToken)
    {
        var edit = new OutcomeRunEdit(open, editor);
        if (await edit.MeasureAsync(cancellationToken).ConfigureAwait(false) is not { } size)
            return;
        var written = await Store.WriteAsync(
            journal.Manifest.Commands!.Key, open.Run, size, writer => edit.WriteAsync(writer, cancellationToken), cancellationToken)
            .ConfigureAwait(false);
        await CommitAsync(now => now!.Replace([open.Run], written?.Run), written, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Stores the uptime, as every other change does too.</summary>
    public ValueTask StoreUptimeAsync(CancellationToken cancellationToken) => CommitAsync(now => now!, null, cancellationToken);

    private static WrittenRun? Stamp(WrittenRun? written, long uptime) =>
        written is null ? null : written with { Run = written.Run with { Uptime = uptime } };

    private static JournalOffset Later(JournalOffset one, JournalOffset other) => one > other ? one : other;

    /// <summary>Reads up to the start of the index. Damage must not keep the older records out, nor hold up a truncation: so the range
    /// shrinks until the damage is in its last ledger, whose rest is skipped.</summary>
    private async ValueTask<CommandRunBuilder> ReadBackAsync(CommandIndex index, JournalOffset from, CancellationToken cancellationToken)
    {
        while (true)
        {
            var builder = new CommandRunBuilder(index.Key, from, clock.HorizonBefore(index), notBefore: 0);
            try
            {
                await builder.ReadAsync(journal.Reader, index.Start, scheduler, cancellationToken).ConfigureAwait(false);
                return builder;
            }
            catch (DaybookException e) when (e.Code is ErrorCode.Corrupted or ErrorCode.NoSuchLedger)
            {
                var last = await journal.Reader.SearchAsync(
                    index.Start.Plus(-1), static (chain, offset, token) => chain.LedgerOfAsync(offset, token), cancellationToken)
                    .ConfigureAwait(false);
                if (builder.Next >= last.First)
                {
                    warn(e);
                    return builder;
                }
                from = last.First.Plus((builder.Next.Value - last.First.Value) / 2);
                builder.Dispose();
            }
        }
    }

    private async ValueTask<WrittenRun?> BuildAsync(
        CommandIndex index, CommandRunBuilder builder, JournalOffset end, CancellationToken cancellationToken)
    {
        await builder.ReadAsync(journal.Reader, end, scheduler, cancellationToken).ConfigureAwait(false);
        var written = await Store.WriteAsync(index.Key, builder, cancellationToken).ConfigureAwait(false);
        return written is null ? null : written with { Common = builder.Common?.End() };
    }

    private ValueTask CommitAsync(Func<CommandIndex?, CommandIndex> change, WrittenRun? written, CancellationToken cancellationToken) =>
        journal.Side.CommitAsync(
            written?.Run.Layout.Ledger,
            (manifest, _) =>
            {
                cancellationToken.ThrowIfCancellationRequested();
                return new(manifest with { Commands = change(manifest.Commands) with { Uptime = clock.Uptime } });
            },
            () => runs.Refresh(written));
}
