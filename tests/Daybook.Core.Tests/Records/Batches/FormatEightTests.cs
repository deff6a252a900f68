using Daybook.Core.Common;
using Daybook.Core.Log;

using static Daybook.Core.Tests.Records.Batches.HandBook;

namespace Daybook.Core.Tests.Records.Batches;

/// <summary>The records of batches. Books hold these bytes, so a failure here is never fixed in the fixture.</summary>
public sealed class FormatEightTests
{
    public const string File = "journal-v8.txt";

    [Fact]
    public async Task Entries_have_the_bytes_of_formats_8_and_9()
    {
        var (_, coordinator, participant) = await CreateAsync();
        var point = await participant.Prepare(1, Alice).Prepare(2, Alice, Carol).TakePointAsync();
        await participant.Commit(1, 2).FlushAsync();
        await coordinator.End(1, 2, 300).FlushAsync();
        var (prepared, written) = (participant.Entries[0], new JournalFixture());
        written.Add("participant", participant.Entries.Select(entry => entry.Data.ToArray()));
        written.Add("coordinator", [coordinator.Entries[0].Data.ToArray()]);
        written.Add("checkpoint", [point]);
        written.Add("expired", [SparseEntry.Write(prepared, [(prepared.Data.Length - 33, 33)])]);
        Assert.Equal(JournalFixture.Read(File).ToString(), written.ToString());
    }

    [Fact]
    public void Entry_of_format_9_is_filled_to_format_8()
    {
        var fixture = JournalFixture.Read(File);
        var (whole, filled) = (fixture.Of("participant").First(), SparseEntry.Fill(fixture.Of("expired").Single()).ToArray());
        Assert.Equal(8, filled[1]);
        Assert.Equal([.. whole[EntryFrame.HeaderBytes..^33], .. new byte[33]], filled[EntryFrame.HeaderBytes..]);
    }

    /// <summary>0.1.0 reads formats up to 5. It would ignore what follows the fields that it knows.</summary>
    [Fact]
    public async Task Only_entries_that_earlier_releases_would_misread_state_format_8()
    {
        var (_, coordinator, participant) = await CreateAsync();
        await participant.Prepare(1, Alice).Prepare(2, Carol).FlushAsync();
        await participant.Prepare(3, Alice).Prepare(4, Alice).FlushAsync();
        await participant.Commit(1, 2).FlushAsync();
        await participant.Commit(3).FlushAsync();
        await participant.Abort(4).FlushAsync();
        await coordinator.End(1).FlushAsync();
        await coordinator.End(2, 3).FlushAsync();
        Assert.Equal([2, 8, 2, 8, 2, 2, 8], participant.Entries.Concat(coordinator.Entries).Select(entry => (int)entry.Data.Span[1]));
    }

    [Fact]
    public async Task Recovery_points_state_format_8_once_the_journal_has_it()
    {
        var (_, _, participant) = await CreateAsync();
        Assert.Equal(2, (await participant.Prepare(1, Alice).TakePointAsync())[1]);
        var point = await participant.Prepare(2, Alice).Commit(1, 2).TakePointAsync();
        var restored = new PartitionState(1);
        new RecoveryPointRestore(restored).Apply(point);
        restored.NoteFeatures(EntryFeatures.SealedValues);
        Assert.Equal((8, 8), (point[1], EntryFormat.Least(restored.RecoveryFeatures).Number));
    }

    [Theory]
    [InlineData(null)]
    [InlineData(0)]
    [InlineData(3)]
    [InlineData(5)]
    [InlineData(7)]
    public async Task J6_order_of_preparation_survives_a_replay_and_a_recovery_point_that_began_anywhere(int? began)
    {
        var book = await CreateAsync();
        book.Participant.Prepare(1, Alice).Prepare(2, Alice).Commit(1, 2).Prepare(9, Alice).Prepare(4, Alice).Prepare(3, Carol);
        if (began is { } offset)
            await book.Participant.TakePointAsync(new JournalOffset(offset));
        var replayed = await (await book.CloseAsync()).ReplayAsync();
        Assert.Equal([(9L, false), (4L, true), (3L, false)], replayed.Prepared.Select(each => (each.Id.Number, each.IsFollower)));
        Assert.Equal(2, (await replayed.ViewOfAsync(new StreamId(Alice), default)).Version);
    }

    [Fact]
    public async Task One_record_ends_all_transactions_that_it_names()
    {
        var (_, coordinator, _) = await CreateAsync();
        await coordinator.Decide(1).Decide(2).Decide(3).End(3, 1).FlushAsync();
        var state = new PartitionState(10);
        new Replay(state).Apply(coordinator.Entries[0], default);
        Assert.Equal([HandJournal.Id(2)], state.Decided.Keys);
    }

    [Fact]
    public async Task Commit_that_links_fewer_streams_than_were_prepared_is_damage()
    {
        var (_, _, participant) = await CreateAsync();
        await participant.Prepare(1, Alice, Carol).CloseAsync();
        var first = participant.Entries[0];
        using var entry = new EntryBuilder(first.Ledger, 1, first.Frame.Next, new RecordEncoder());
        var at = entry.Begin(RecordKind.Resolved);
        RecordBodies.WriteResolved(entry.Encoder, HandJournal.Id(1), committed: true, at with { Entry = 0 });
        RecordBodies.WritePrevious(entry.Encoder, Location.None);
        entry.Complete();
        var damage = await Assert.ThrowsAsync<DaybookException>(async () =>
            await new RecordReader(participant.Reader).SlicesAsync(first with { Data = entry.Bytes }, at, entry.First, default));
        Assert.Equal(ErrorCode.Corrupted, damage.Code);
        Assert.Contains("links 1 streams, but 2 were prepared", damage.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("in order", null)]
    [InlineData("out of order", "continues stream 'wallet/alice' from")]
    [InlineData("after an abort", "continues stream 'wallet/alice' from")]
    [InlineData("around a snapshot", "while a transaction was prepared on stream 'wallet/alice'")]
    public async Task Check_of_the_chains_finds_a_batch_that_was_resolved_wrongly(string how, string? expected)
    {
        var journal = (await CreateAsync()).Participant.Prepare(1, Alice).Prepare(2, Carol, Alice);
        await (how switch
        {
            "in order" => journal.Commit(1).Snapshot(Bob).Commit(2).Snapshot(Alice),
            "out of order" => journal.Commit(2, 1),
            "after an abort" => journal.Abort(1).Commit(2),
            _ => journal.Commit(1).Snapshot(Alice).Commit(2),
        }).FlushAsync();
        var check = new ChainCheck();
        journal.Entries.ForEach(check.Add);
        if (expected is null)
            Assert.Null(check.Violation);
        else
            Assert.Contains(expected, check.Violation, StringComparison.Ordinal);
    }
}
