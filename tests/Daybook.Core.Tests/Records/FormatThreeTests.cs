using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Tests.Records;

public sealed class FormatThreeTests
{
    private const int Most = int.MaxValue;
    private readonly JournalEntry _entry = Opened(JournalFixture.Read(FormatThree.File).Entries[0].Bytes);

    [Fact]
    public void Headers_of_the_application_are_read_and_reserved_participants_are_skipped()
    {
        var record = _entry.Records;
        record.MoveNext();
        var events = EventsRecord.Read(record.Body);
        Assert.Equal(FormatThree.Custom, events.Command.Metadata().Headers);
        Assert.Equal("tenant", events.Command.Metadata().Tenant);

        record.MoveNext();
        var prepared = record.Read();
        Assert.Equal((FormatThree.Transaction, 0x1122334455667788ul), (prepared.Transaction, prepared.Command.Fingerprint));
        Assert.Equal(FormatThree.Custom, prepared.Command.Metadata().Headers);
        Assert.Equal(1, prepared.Groups.Left);
    }

    [Fact]
    public void Content_types_and_tags_belong_to_single_events()
    {
        var record = _entry.Records;
        record.MoveNext();
        var attributes = RecordParts.Attributes(_entry, record, EventsRecord.Read(record.Body).Groups);
        Assert.Equal([(null, ""), (FormatThree.ContentType, string.Join(' ', FormatThree.Tags))],
            attributes.Select(a => (a.ContentType, string.Join(' ', a.Tags))));
    }

    [Fact]
    public void Staged_transaction_is_refused_by_name()
    {
        var refused = Assert.Throws<DaybookException>(() => new Replay(new PartitionState(1000)).Apply(_entry, default));
        Assert.Equal(ErrorCode.NewerFormat, refused.Code);
        Assert.Contains("0.7.5", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Entry_states_the_earliest_format_that_has_all_it_uses()
    {
        using var encoder = new RecordEncoder();
        Assert.Equal(2, FormatOf(encoder, withTags: false));
        Assert.Equal(3, FormatOf(encoder, withTags: true));
        Assert.Equal(2, FormatOf(encoder, withTags: false));
    }

    /// <summary>A count or length of two billion in a few bytes.</summary>
    [Fact]
    public void J10_count_beyond_the_record_is_damage_and_asks_for_no_memory()
    {
        var header = new CommandHeader(default, 0, CommandOptions.None, 0);
        ExpectDamage(e => EventsRecord.Write(e, header, 1, Most), body => EventsRecord.Read(body));
        ExpectDamage(e => RecordBodies.WritePrepared(e, default, header, Most), Reads(RecordKind.Prepared));
        ExpectDamage(e => WriteCount(e, default(TransactionId)), Reads(RecordKind.Decision));
        ExpectDamage(e => WriteCount(e, default(TransactionId)), Restores(RecordKind.RecoveryDecided));
        ExpectDamage(e => WriteCount(e, default(TransactionId), Location.None), Restores(RecordKind.RecoveryPrepared));
        ExpectDamage(e => e.WriteVarint(Most), Restores(RecordKind.RecoveryCommands));
        foreach (var field in new[] { HeaderFields.Custom, HeaderFields.Participants, HeaderFields.Tenant, HeaderFields.Attributes })
            ExpectDamage(e => WriteHeader(e, field), body => EventsRecord.Read(body));
    }

    private static Action<byte[]> Reads(RecordKind kind) => body => _ = new JournalRecord(kind, body);

    private static Action<byte[]> Restores(RecordKind kind)
    {
        var restore = new RecoveryPointRestore(new PartitionState(1000));
        return body => restore.Apply(kind, body);
    }

    private static void WriteCount(RecordEncoder encoder, TransactionId transaction, Location? location = null)
    {
        encoder.WriteTransaction(transaction);
        if (location is { } at)
            encoder.WriteLocation(at);
        encoder.WriteVarint(Most);
    }

    private static void WriteHeader(RecordEncoder encoder, HeaderFields field)
    {
        encoder.WriteGuid(default);
        encoder.WriteInt64(0);
        encoder.WriteByte((byte)field);
        encoder.WriteInt32(Most);
    }

    private static void ExpectDamage(Action<RecordEncoder> write, Action<byte[]> read)
    {
        using var encoder = new RecordEncoder();
        write(encoder);
        var body = encoder.WrittenSpan.ToArray();
        var before = GC.GetAllocatedBytesForCurrentThread();
        var failure = Assert.Throws<DaybookException>(() => read(body));
        Assert.Equal(ErrorCode.Corrupted, failure.Code);
        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 100_000);
    }

    private static byte FormatOf(RecordEncoder encoder, bool withTags)
    {
        encoder.Rewind(0);
        var entry = new EntryBuilder(default, 0, default, encoder);
        entry.Begin(RecordKind.Events);
        if (withTags)
            EventAttributes.Write(encoder, null, FormatThree.Tags);
        entry.Complete();
        entry.Seal(new Epoch(1));
        return entry.Bytes.Span[1];
    }

    private static JournalEntry Opened(byte[] bytes) => new(new LedgerId(1), 0, EntryFrame.Open(bytes, default, default), bytes);
}
