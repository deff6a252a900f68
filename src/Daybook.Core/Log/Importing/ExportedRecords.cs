using Daybook.Coordination;
using Daybook.Core.Model;

namespace Daybook.Core.Log;

/// <summary>The coordination records that an export carries, by key. Without them, a release could misread the exported events.</summary>
internal sealed class ExportedRecords
{
    private readonly IReadOnlyDictionary<string, byte[]> _records;
    private readonly Version _level;

    /// <exception cref="DaybookException">A record is unknown, missing, damaged or of a later release.</exception>
    public ExportedRecords(IReadOnlyDictionary<string, byte[]> records)
    {
        if (records.FirstOrDefault(each => each.Value is null || !BookKeys.IsCarried(each.Key, CopyKind.Export)).Key is { } unknown)
            throw new DaybookException(ErrorCode.InvalidArgument, $"The record '{unknown}' is not one that this release exports.");
        if (!records.TryGetValue(BookKeys.Naming, out var naming))
            throw new DaybookException(ErrorCode.InvalidArgument, $"The record '{BookKeys.Naming}' is missing.");
        var parsed = NamingRecord.Parse(naming);
        (_records, Naming, _level) = (records, parsed.Naming, parsed.Level.Level);
        Shapes = [.. Enumerable.Range(0, records.Keys.Count(key => CoordinationKey.IsChild(BookKeys.Shapes, key))).Select(number =>
            records.GetValueOrDefault(ShapeKey(number))
                ?? throw new DaybookException(ErrorCode.InvalidArgument, $"The record '{ShapeKey(number)}' is missing."))];
    }

    public BookNaming Naming { get; }

    private List<byte[]> Shapes { get; }

    /// <summary>Reads those of a book. One that has no record of its naming gets the naming that its ledgers show.</summary>
    public static async ValueTask<IReadOnlyDictionary<string, byte[]>> ReadAsync(StoredBook book, CancellationToken cancellationToken)
    {
        var records = new SortedDictionary<string, byte[]>(StringComparer.Ordinal);
        foreach (var record in await BookKeys.ReadCarriedAsync(book.Coordinator, CopyKind.Export, cancellationToken).ConfigureAwait(false))
            records[record.Key] = record.Value.ToArray();
        var (naming, level) = await NamingRecord.FindAsync(book.Ledgers, book.Coordinator, cancellationToken).ConfigureAwait(false);
        records[BookKeys.Naming] = NamingRecord.ToBytes(naming, new StoredLevel(level.Level));
        if (level.Level < BookLevels.V07) // the tool of 0.6.0 would refuse the file
            records.Remove(BookKeys.Rules);
        return records;
    }

    /// <summary>Checks that a book with these shapes would open, by writing them to an empty coordinator.</summary>
    public async ValueTask CheckAsync(ICoordinator scratch, CancellationToken cancellationToken)
    {
        await AddAsync(scratch, Shapes, first: 0, cancellationToken).ConfigureAwait(false);
        await ShapeRecords.ReadAsync(scratch, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Gives them to a book, before it gets the events. Can be repeated.</summary>
    /// <param name="book">The book. It keeps its level.</param>
    /// <param name="isEmpty">Whether nothing is stored under its own shapes and naming, which are then replaced.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>Whether shapes were added after different ones of the book.</returns>
    public async ValueTask<bool> WriteAsync(StoredBook book, bool isEmpty, CancellationToken cancellationToken)
    {
        var (coordinator, own) = (book.Coordinator, new List<CoordinationRecord>());
        while (await coordinator.ReadAsync(ShapeKey(own.Count), cancellationToken).ConfigureAwait(false) is { } record)
            own.Add(record);
        var (isOff, isPrefix) = (isEmpty && _records.ContainsKey(BookKeys.SideEffectsOff), own.Zip(Shapes, IsSame).All(same => same));
        var replaces = isEmpty && !isPrefix;
        var added = replaces ? Shapes : isPrefix ? [.. Shapes.Skip(own.Count)] : Shapes.FindAll(s => !own.Exists(r => IsSame(r, s)));
        if (added.Count > 0 || isOff)
            BookLevels.Require(book.Level, _level, "The import of this file");
        if (isEmpty && _records.TryGetValue(BookKeys.Rules, out var rules)
            && await coordinator.ReadAsync(BookKeys.Rules, cancellationToken).ConfigureAwait(false) is null)
            await SettledWrite.WriteAsync(coordinator, BookKeys.Rules, rules, null, cancellationToken).ConfigureAwait(false);
        await BookMigration.NotePendingAsync(coordinator, _level, cancellationToken).ConfigureAwait(false);
        foreach (var record in replaces ? Enumerable.Reverse(own) : [])
            await coordinator.DeleteAsync(record.Key, record.Version, cancellationToken).ConfigureAwait(false);
        await AddAsync(coordinator, added, replaces ? 0 : own.Count, cancellationToken).ConfigureAwait(false);
        var naming = await WriteNamingAsync(coordinator, isEmpty, cancellationToken).ConfigureAwait(false);
        if (isOff)
            await SideEffectRecord.TurnOffAsync(coordinator, naming, book.Level, cancellationToken).ConfigureAwait(false);
        return !isEmpty && !isPrefix && added.Count > 0;
    }

    private static bool IsSame(CoordinationRecord record, byte[] value) => record.Value.Span.SequenceEqual(value);

    private static string ShapeKey(int number) => FormattableString.Invariant($"{BookKeys.Shapes}/{number}");

    private static async ValueTask AddAsync(ICoordinator coordinator, List<byte[]> shapes, int first, CancellationToken cancellationToken)
    {
        foreach (var (index, value) in shapes.Index())
            await SettledWrite.WriteAsync(coordinator, ShapeKey(first + index), value, null, cancellationToken).ConfigureAwait(false);
    }

    private async ValueTask<BookNaming> WriteNamingAsync(ICoordinator coordinator, bool isEmpty, CancellationToken cancellationToken)
    {
        var record = (await coordinator.ReadAsync(BookKeys.Naming, cancellationToken).ConfigureAwait(false))!;
        var (own, level) = NamingRecord.Parse(record.Value.Span);
        var naming = isEmpty || own == Naming ? Naming : own with { IsMixed = true };
        if (naming != own)
            await SettledWrite.WriteAsync(
                coordinator, BookKeys.Naming, NamingRecord.ToBytes(naming, level), record.Version, cancellationToken).ConfigureAwait(false);
        return naming;
    }
}
