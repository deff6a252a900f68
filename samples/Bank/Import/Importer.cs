using Bank.Entries;

namespace Bank.Import;

/// <summary>The progress of an import, or its result.</summary>
/// <param name="Total">Entries in all files.</param>
/// <param name="Posted">Entries that are new in the book.</param>
/// <param name="Present">Entries that were in the book before, or are in another file of the same import too.</param>
public readonly record struct ImportProgress(int Total, int Posted, int Present)
{
    /// <summary>Entries that are safely in the book.</summary>
    public int Done => Posted + Present;
}

/// <summary>A finished import.</summary>
/// <param name="Counts">The final counts.</param>
/// <param name="Positions">The last position in each partition at which an entry became visible.</param>
public sealed record ImportResult(ImportProgress Counts, IReadOnlyCollection<Position> Positions);

/// <summary>
/// Posts the entries of checked files. It can be interrupted at any point and repeated: an entry that is in the book is
/// recognised by its id.
/// </summary>
/// <remarks>
/// Concurrent commands run in any order, and one entry at a time would wait for a disk flush each. So consecutive entries share a
/// command, and the commands are sent one after the other.
/// </remarks>
public sealed class Importer(IDaybook book, Delivery delivery)
{
    private const int EntriesPerCommand = 64;

    /// <summary>Posts what is not in the book yet, in the order of the files.</summary>
    /// <param name="files">The files.</param>
    /// <param name="progress">Called after each group of entries.</param>
    /// <param name="cancellationToken">Stops before the next group of entries.</param>
    /// <exception cref="JournalFormatException">An entry breaks a rule, or changes an earlier one; nothing was posted.</exception>
    /// <exception cref="ImportException">An entry was refused by the book.</exception>
    public async Task<ImportResult> ImportAsync(
        IReadOnlyList<JournalFile> files, Action<ImportProgress>? progress = null, CancellationToken cancellationToken = default)
    {
        if (files.All(file => file.Entries.Count == 0))
            return new ImportResult(default, []);
        var history = await delivery.RetryAsync(() => ImportHistory.ReadAsync(book, cancellationToken), cancellationToken);
        var known = await Task.WhenAll(files.Select(file => SpellingCheck.InKnownFormAsync(book, history, file, cancellationToken)));
        var entries = known.SelectMany(file => file.Entries).ToArray();
        foreach (var entry in entries.Where(entry => !history.Has(entry)))
            await AdmitAsync(entry, cancellationToken);
        await SpellingCheck.RunAsync(book, entries, cancellationToken);
        var plans = Array.ConvertAll(known, history.Add);
        var positions = new Dictionary<PartitionId, Position>();
        var counts = new ImportProgress(entries.Length, 0, 0);
        foreach (var (file, plan) in known.Zip(plans))
        {
            foreach (var group in file.Entries.Chunk(EntriesPerCommand))
            {
                cancellationToken.ThrowIfCancellationRequested();
                var missing = Array.FindAll(group, entry => plan.New.Contains(entry.Post.Entry));
                if (missing.Length > 0)
                    await PostAsync(missing, plan.Options, positions, cancellationToken);
                counts = counts with { Posted = counts.Posted + missing.Length, Present = counts.Present + group.Length - missing.Length };
                progress?.Invoke(counts);
            }
        }
        return new ImportResult(counts, [.. positions.Values]);
    }

    /// <summary>Only new entries must follow today's rules, so a file can always be imported again.</summary>
    private async ValueTask AdmitAsync(ImportedEntry entry, CancellationToken cancellationToken)
    {
        foreach (var (place, violation) in entry.Rows.SelectMany(row => row.Violations.Select(violation => (row.Place, violation))))
        {
            if (!await violation.IsWaivedAsync(book, cancellationToken))
                throw new JournalFormatException(place, violation.Field, violation.Problem);
        }
        Transactions.CheckConversion(entry);
    }

    /// <summary>A group that is rejected or too large is halved, until it fits or the entry at fault is alone.</summary>
    private async Task PostAsync(
        ImportedEntry[] entries, CommandOptions options, Dictionary<PartitionId, Position> positions, CancellationToken cancellationToken)
    {
        switch (await SendAsync(entries, options, cancellationToken))
        {
            case Outcome.Accepted accepted:
                var visible = await delivery.RetryAsync(() => book.PositionsOfAsync(accepted, cancellationToken), cancellationToken);
                foreach (var position in visible)
                    positions[position.Partition] = position;
                break;
            case null or Outcome.Rejected when entries.Length > 1:
                await PostAsync(entries[..(entries.Length / 2)], options, positions, cancellationToken);
                await PostAsync(entries[(entries.Length / 2)..], options, positions, cancellationToken);
                break;
            case Outcome.Rejected rejected:
                throw new ImportException($"{entries[0].Place}: {rejected.Detail ?? rejected.Reason}");
            default:
                throw new ImportException(
                    $"{entries[0].Place}: the book did not confirm this entry in time. Import again; no entry is posted twice.");
        }
    }

    /// <summary>The ids of the entries make the command idempotent, so its own id only has to cover the retries of this call.</summary>
    /// <returns>The outcome; null if the entries do not fit in one command.</returns>
    private async ValueTask<Outcome?> SendAsync(ImportedEntry[] entries, CommandOptions options, CancellationToken cancellationToken)
    {
        var command = new PostEntries([.. entries.Select(entry => entry.Post)]);
        var id = new CommandId(Guid.CreateVersion7());
        try
        {
            return await delivery.RetryAsync(() => book.SendAsync(command, id, options, cancellationToken), cancellationToken);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.TooLarge or ErrorCode.InvalidArgument)
        {
            return entries.Length > 1 ? null : throw new ImportException($"{entries[0].Place}: {e.Message}", e);
        }
    }
}

/// <summary>An entry that the book refused; the entries before it were posted.</summary>
public sealed class ImportException(string message, Exception? cause = null) : Exception(message, cause);
