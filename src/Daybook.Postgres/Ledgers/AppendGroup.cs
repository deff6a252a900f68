using System.Numerics;
using Daybook.Scheduling;
using Npgsql;
using NpgsqlTypes;

namespace Daybook.Postgres.Ledgers;

/// <summary>An append that was accepted and is not acknowledged yet.</summary>
internal sealed class PendingAppend(PostgresLedgerWriter writer, EntryId id, ReadOnlyMemory<byte> data, Scheduler scheduler)
    : Promise<EntryId>(scheduler)
{
    public PostgresLedgerWriter Writer => writer;

    public EntryId Id => id;

    public ReadOnlyMemory<byte> Data => data;
}

/// <summary>The appends that one statement commits, in the order of their acceptance. Reused from one commit to the next.</summary>
internal sealed class AppendGroup
{
    private const int MaxBytes = 4 * 1024 * 1024;
    private const int MaxEntries = 4096;

    private readonly List<PendingAppend> _appends = [];
    private readonly Dictionary<PostgresLedgerWriter, EntryId> _lastOf = [];
    private byte[] _buffer = [];
    private int _bytes;

    public IReadOnlyList<PendingAppend> Appends => _appends;

    /// <summary>Takes appends from the front of a queue: at least one, however large it is.</summary>
    public void Fill(Queue<PendingAppend> waiting)
    {
        while (waiting.TryPeek(out var next)
            && (_appends.Count == 0 || (_appends.Count < MaxEntries && _bytes + next.Data.Length <= MaxBytes)))
        {
            _appends.Add(waiting.Dequeue());
            _lastOf[next.Writer] = next.Id;
            _bytes += next.Data.Length;
        }
    }

    /// <summary>The arguments of <c>append_entries</c>. They refer to a copy of the entries, which the next call overwrites.</summary>
    public object[] ToArguments()
    {
        var ledgers = _lastOf.Count;
        var (ids, tokens, befores, afters) = (new long[ledgers], new Guid[ledgers], new long[ledgers], new long[ledgers]);
        var i = 0;
        foreach (var (writer, last) in _lastOf)
        {
            (ids[i], tokens[i], befores[i], afters[i]) = (writer.Id.Value, writer.Token, writer.LastAddConfirmed.Value, last.Value);
            i++;
        }
        return [ids, tokens, befores, afters, .. CopyEntries()];
    }

    /// <summary>Leaves the copy to a statement that was abandoned, and may still be sending it.</summary>
    public void AbandonCopy() => _buffer = [];

    /// <summary>Completes the appends, in order, and empties the group.</summary>
    public void Acknowledge()
    {
        foreach (var (writer, last) in _lastOf)
            writer.Confirm(last);
        foreach (var append in _appends)
            append.TrySetResult(append.Id);
        Clear();
    }

    public void Clear()
    {
        _appends.Clear();
        _lastOf.Clear();
        _bytes = 0;
    }

    private object[] CopyEntries()
    {
        if (_buffer.Length < _bytes)
            _buffer = GC.AllocateUninitializedArray<byte>((int)BitOperations.RoundUpToPowerOf2((uint)_bytes));
        var count = _appends.Count;
        var (ledgers, ids, checksums, starts, sizes) = (new long[count], new long[count], new int[count], new int[count], new int[count]);
        for (int i = 0, start = 0; i < count; start += sizes[i++])
        {
            var append = _appends[i];
            append.Data.CopyTo(_buffer.AsMemory(start));
            (ledgers[i], ids[i], starts[i], sizes[i]) = (append.Writer.Id.Value, append.Id.Value, start, append.Data.Length);
            checksums[i] = (int)Crc32C.Compute(append.Data.Span);
        }
        var bytes = new NpgsqlParameter<ReadOnlyMemory<byte>>("", NpgsqlDbType.Bytea) { TypedValue = _buffer.AsMemory(0, _bytes) };
        return [ledgers, ids, checksums, starts, sizes, bytes];
    }
}
