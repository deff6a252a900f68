using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Tests.Records.Batches;

namespace Daybook.Core.Tests.Records;

/// <summary>The frame with a set of features. Books hold these bytes, so a failure here is never fixed in the fixture.</summary>
public sealed class FormatTenTests
{
    private const EntryFeatures Future = (EntryFeatures)0x4000;

    private readonly JournalFixture _fixture = JournalFixture.Read("journal-v10.txt");

    [Fact]
    public void Entries_have_the_bytes_of_format_10()
    {
        var (written, ends) = (new JournalFixture(), End(EntryFeatures.Batches, 1, 2));
        written.Add("plain", [End(EntryFeatures.None, 1)]);
        written.Add("batch", [ends]);
        written.Add("all", [End(EntryFeatures.Headers | EntryFeatures.Results | EntryFeatures.SealedValues | EntryFeatures.Batches, 1, 2)]);
        written.Add("expired", [SparseEntry.Write(new JournalEntry(default, 0, Open(ends), ends), [(ends.Length - 3, 3)])]);
        Assert.Equal(_fixture.ToString(), written.ToString());
    }

    [Fact]
    public void Sparse_entry_is_filled_and_keeps_its_other_features()
    {
        var (whole, filled) = (_fixture.Of("batch").Single(), SparseEntry.Fill(_fixture.Of("expired").Single()).ToArray());
        Assert.Equal(new EntryFormat(10, EntryFeatures.Batches), EntryFormat.Of(filled));
        Assert.Equal([.. whole[EntryFrame.HeaderBytes..^3], 0, 0, 0], filled[EntryFrame.HeaderBytes..]);
    }

    [Fact]
    public void Unknown_feature_is_a_newer_format_and_a_flipped_bit_is_damage()
    {
        var newer = Assert.Throws<DaybookException>(() => Open(End(Future, 1)));
        Assert.Equal((ErrorCode.NewerFormat, true), (newer.Code, newer.Message.Contains("0x4000", StringComparison.Ordinal)));
        for (var bit = 0; bit < 16; bit++)
        {
            var entry = End(EntryFeatures.None, 1);
            entry[2 + (bit / 8)] ^= (byte)(1 << (bit % 8));
            Assert.Equal(ErrorCode.Corrupted, Assert.Throws<DaybookException>(() => Open(entry)).Code);
        }
    }

    [Fact]
    public void Recovery_point_or_copy_of_an_entry_with_a_feature_without_a_number_states_format_10() =>
        Assert.Equal(new EntryFormat(10, Future), EntryFormat.Least(Future));

    [Fact]
    public void Each_number_is_the_least_for_the_features_that_it_implies() =>
        Assert.All(Enumerable.Range(2, 8), number => Assert.Equal(number, EntryFormat.Least(EntryFormat.Of((byte)number).Features).Number));

    private static EntryFrame Open(byte[] entry) => EntryFrame.Open(entry, default, default);

    private static byte[] End(EntryFeatures features, params int[] transactions)
    {
        using var entry = new EntryBuilder(default, 0, new JournalOffset(3), new RecordEncoder());
        entry.Begin(RecordKind.End);
        foreach (var number in transactions)
            RecordBodies.WriteEnd(entry.Encoder, HandJournal.Id(number));
        entry.Complete();
        entry.Encoder.Require(features);
        entry.SealRecords(HandJournal.Epoch);
        return entry.Bytes.ToArray();
    }
}
