using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>The open batch: records are encoded straight into the bytes that the ledger will write.</summary>
internal sealed class EntryBuilder : IDisposable
{
    private int _recordStart;

    /// <param name="ledger">The ledger the entry goes to.</param>
    /// <param name="entry">Its ordinal there.</param>
    /// <param name="first">The offset of its first record.</param>
    /// <param name="encoder">A buffer; it belongs to the builder from now on.</param>
    public EntryBuilder(LedgerId ledger, uint entry, JournalOffset first, RecordEncoder encoder)
    {
        Encoder = encoder;
        Begin(ledger, entry, first);
    }

    public LedgerId Ledger { get; private set; }

    public uint Entry { get; private set; }

    public JournalOffset First { get; private set; }

    public RecordEncoder Encoder { get; }

    public int Count { get; private set; }

    /// <summary>The offset the next record will have.</summary>
    public JournalOffset Next => First.Plus(Count);

    public ReadOnlyMemory<byte> Bytes => Encoder.WrittenMemory;

    /// <summary>Forgets everything but the buffer and begins another entry.</summary>
    public void Begin(LedgerId ledger, uint entry, JournalOffset first)
    {
        (Ledger, Entry, First, Count) = (ledger, entry, first, 0);
        Encoder.Rewind(0);
        Encoder.GetSpan(EntryFrame.HeaderBytes)[..EntryFrame.HeaderBytes].Clear();
        Encoder.Advance(EntryFrame.HeaderBytes);
    }

    /// <summary>Starts a record.</summary>
    /// <returns>Where it will stand.</returns>
    public Location Begin(RecordKind kind)
    {
        _recordStart = Encoder.BeginLength();
        Encoder.WriteByte((byte)kind);
        return new Location(Ledger, Entry, _recordStart);
    }

    /// <summary>Finishes the record begun last.</summary>
    /// <returns>Its offset.</returns>
    public JournalOffset Complete()
    {
        Encoder.EndLength(_recordStart);
        return First.Plus(Count++);
    }

    /// <summary>Forgets the record begun last.</summary>
    public void Abandon() => Encoder.Rewind(_recordStart);

    /// <summary>The size the record begun last has by now.</summary>
    public int RecordBytes => Encoder.Length - _recordStart;

    /// <summary>Writes the frame of an entry that is derived from a journal, in the lowest format that has its features.</summary>
    public void Seal(Epoch epoch) => Seal(epoch, EntryFormat.Least(Encoder.Features));

    /// <summary>Writes the frame of an entry of a journal.</summary>
    public void SealRecords(Epoch epoch) => Seal(epoch, new EntryFormat(EntryFormat.Last, Encoder.Features));

    /// <summary>Adds sequence numbers to an entry of a journal, and seals it.</summary>
    /// <param name="epoch">The owner's epoch.</param>
    /// <param name="runs">In rising order; the first begins with record 0.</param>
    public void Number(Epoch epoch, params ReadOnlySpan<NumberRun> runs)
    {
        EntryNumbers.Write(Encoder, runs);
        Seal(epoch, new EntryFormat(EntryFormat.Last, Encoder.Features | EntryFeatures.Sequenced));
    }

    public void Dispose() => Encoder.Dispose();

    private void Seal(Epoch epoch, EntryFormat format) =>
        new EntryFrame(epoch, First, Count).Seal(Encoder.Slice(0, Encoder.Length), format);
}
