using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Tests.Records;

/// <summary>A record can change its length, and every record of its entry keeps its location.</summary>
public sealed class ResizedRecordTests
{
    [Fact]
    public void Entry_has_the_pinned_bytes()
    {
        var edited = EntryEdit.Apply(Ends(1, 2), new Editor(number: 1, replacement: [1, 2]))!.Value;

        Assert.Equal(JournalFixture.Read("journal-v10-resized.txt").Of("resized").Single(), edited.Data.ToArray());
    }

    [Fact]
    public void Records_keep_their_places_when_they_grow_shrink_and_get_their_length_back()
    {
        var original = Ends(1, 2, 3);
        var entry = original;
        foreach (var (number, replacement) in new (int, int[])[] { (2, [2, 9, 9]), (1, [1, 9]), (2, [2, 9]), (1, [1]), (2, [2]) })
        {
            entry = EntryEdit.Apply(entry, new Editor(number, replacement))!.Value;

            EntryFrame.Open(entry.Data.Span, default, default);
            Assert.Equal(original.Places(), entry.Places());
            Assert.Equal([1, 2, 3], original.Places().Select(place => entry.RecordAt(place).Read().Transaction.Number));
        }
        Assert.Equal(original.Data[EntryFrame.HeaderBytes..].ToArray(), entry.Data[EntryFrame.HeaderBytes..].ToArray());
    }

    [Fact]
    public void Place_between_two_records_is_damage()
    {
        var edited = EntryEdit.Apply(Ends(1, 2), new Editor(number: 1, replacement: [1, 2]))!.Value;

        Assert.Equal(ErrorCode.Corrupted, Assert.Throws<DaybookException>(() => edited.RecordAt(45).Kind).Code);
    }

    private static TransactionId Id(int number) => new(default, new Epoch(7), number);

    private static JournalEntry Ends(params int[] numbers)
    {
        using var entry = new EntryBuilder(default, 0, new JournalOffset(3), new RecordEncoder());
        foreach (var number in numbers)
        {
            entry.Begin(RecordKind.End);
            RecordBodies.WriteEnd(entry.Encoder, Id(number));
            entry.Complete();
        }
        entry.SealRecords(new Epoch(7));
        return new JournalEntry(default, 0, new EntryFrame(new Epoch(7), entry.First, entry.Count), entry.Bytes.ToArray());
    }

    private sealed class Editor(int number, int[] replacement) : IRecordEditor
    {
        public ValueTask PrepareAsync(JournalEntry entry, CancellationToken cancellationToken) => default;

        public bool TryEdit(in JournalRecord record, RecordEncoder edited)
        {
            edited.WriteByte((byte)record.Kind);
            RecordBodies.WriteEnd(edited, Array.ConvertAll(replacement, Id));
            return record.Transaction.Number == number;
        }
    }
}
