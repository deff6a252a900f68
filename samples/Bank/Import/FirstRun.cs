using Bank.ReadModels;

namespace Bank.Import;

/// <summary>Imports the shipped journal into an empty book, and resumes an interrupted import.</summary>
internal sealed class FirstRun(IDaybook book, Delivery delivery, ReadModelClock clock, IReadModel<Balance> balances)
{
    /// <summary>Runs the import if this book needs it and it is not complete.</summary>
    public async Task RunAsync(Func<IReadOnlyList<JournalFile>, Task> import, CancellationToken cancellationToken)
    {
        var state = (await book.ReadAsync<ShippedImport>(ShippedImport.Key, cancellationToken: cancellationToken)).State;
        if (state is { IsFinished: true } || state is null && !await IsEmptyAsync(cancellationToken))
            return;
        await NoteAsync(new BeginShippedImport(ShippedImport.Key), cancellationToken);
        await import(await ReadFilesAsync(cancellationToken));
        await NoteAsync(new FinishShippedImport(ShippedImport.Key), cancellationToken);
    }

    /// <summary>Reads the shipped journal.</summary>
    public static async Task<IReadOnlyList<JournalFile>> ReadFilesAsync(CancellationToken cancellationToken)
    {
        var paths = Directory.EnumerateFiles(Path.Combine(AppContext.BaseDirectory, "journals"), "*.csv").Order(StringComparer.Ordinal);
        return await Task.WhenAll(paths.Select(path => JournalFile.ReadAsync(path, cancellationToken)));
    }

    private async ValueTask<bool> IsEmptyAsync(CancellationToken cancellationToken)
    {
        await clock.CatchUpAsync(cancellationToken);
        return !await balances.QueryAsync(limit: 1, cancellationToken: cancellationToken).AnyAsync(cancellationToken);
    }

    private async Task NoteAsync<TCommand>(TCommand command, CancellationToken cancellationToken)
        where TCommand : notnull
    {
        if (await delivery.SendAsync(command, new CommandId(Guid.CreateVersion7()), cancellationToken) is not Outcome.Accepted)
            throw new ImportException($"The book could not record '{command.GetType().Name}'.");
    }
}
