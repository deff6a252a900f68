using System.Text;
using System.Text.Json;
using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Memory;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Records;

/// <summary>The keys and bytes of coordination records that books hold. Add cases, but never change one.</summary>
public sealed class GoldenRecordTests
{
    private const string BookId = "00112233-4455-6677-8899-aabbccddeeff";
    private const string FormerHead = $$$"""{"format":2,"parts":2,"book":"{{{BookId}}}","partitions":1,"marks":[],"reactions":{}}""";
    private const string FormerStart = $$"""{"format":1,"book":"{{BookId}}","partitions":1,"marks":[[0,0,0],[9,4,5]],"reactions":{""";

    private static readonly DateTimeOffset s_at = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);

    private readonly MemoryCoordinator _records = new();

    [Fact]
    public async Task Former_positions_in_parts_are_read_and_written_as_pinned()
    {
        var reaction = new string('r', 65_536);
        var whole = $"{FormerStart}\"{reaction}\":[3,2]}}}}";
        (string Key, string Text)[] pinned =
            [("book/former", FormerHead), ("book/former/0", whole[..65_536]), ("book/former/1", whole[65_536..])];
        foreach (var (key, text) in pinned)
            await StoreAsync(key, text);
        var read = (await FormerPositions.ReadAsync(_records, default))!;
        Assert.Equal((Guid.Parse(BookId), 1), (read.Book, read.Partitions));
        Assert.Equal<long>([0, 0, 0, 9, 4, 5], read.Marks.SelectMany(mark => mark));
        Assert.Equal<long>([3, 2], read.Reactions[reaction]);

        var written = new MemoryCoordinator();
        await read.WriteAsync(written, default);
        foreach (var (key, text) in pinned)
            Assert.Equal(text, Encoding.UTF8.GetString((await written.ReadAsync(key))!.Value.Span));
    }

    [Fact]
    public async Task Relocated_partitions_are_read_and_written_as_pinned()
    {
        const string pinned = "4 relocated 17 to 1000004000000000";
        await StoreAsync("book/partitions", pinned);
        var read = (await PartitionsRecord.ReadAsync(_records, default))!;
        Assert.Equal(new PartitionsRecord(4, new LedgerRelocation(new LedgerId(17), 1_000_004_000_000_000)), read);
        Assert.Equal<long>([1_000_004_000_000_000, 1_000_004_000_000_017, 18],
            ((long[])[0, 17, 18]).Select(id => read.Relocation!.InStore(new LedgerId(id)).Value));
        Assert.Equal(pinned, Encoding.UTF8.GetString(read.ToBytes()));
    }

    [Fact]
    public async Task Subscription_with_attempts_is_read_and_written_as_pinned()
    {
        const string pinned = """{"filter":"all","position":"00112233445566778899aabbccddeeff-4-7.1","members":[],"parked":[],""" +
            "\"attempts\":" + """[{"partition":1,"event":"3f80a1b28e99","count":2,"at":"2026-01-02T03:04:05+00:00"}]}""";
        var read = SubscriptionState.Parse(await StoreAsync("subscriptions/mail", pinned));
        var failed = new RecordedEvent(new StreamId("order/17"), new StreamVersion(3), default, "placed", default,
            new EventMetadata { CommandId = default, Time = s_at });
        Assert.Equal(new AttemptRecord(1, AttemptRecord.KeyOf(failed), 2, s_at), Assert.Single(read.Attempts!));
        Assert.Equal(pinned, Encoding.UTF8.GetString(read.ToBytes()));
    }

    [Fact]
    public async Task Check_of_the_key_store_is_read_and_written_as_pinned()
    {
        const string pinned = """{"format":1,"created":[{"subject":"member/ann","check":"af4b1d47d0dbef64"}],""" +
            "\"erased\":" + """[{"subject":"member/bob","at":"2026-01-02T03:04:05+00:00"}]}""";
        await StoreAsync("checks/subject-keys", pinned);
        var keys = new MemorySubjectKeyStore();
        await keys.AddAsync([FormatSix.AnnsKey]);
        SubjectKey[] changes = [FormatSix.AnnsKey, await keys.EraseAsync("member/bob", s_at)];
        var read = CheckRecords.Parse(await _records.ReadAsync(BookKeys.KeysCheck), WitnessJson.Default.KeyWitnesses)!;
        Assert.True(await read.AreInAsync(keys, default));
        Assert.Equal(pinned, Encoding.UTF8.GetString(KeyWitnesses.None.With(changes).ToBytes()));
    }

    [Fact]
    public async Task Check_of_unique_values_is_read_and_written_as_pinned()
    {
        const string pinned = """{"format":1,"build":"000102030405060708090a0b0c0d0e0f"}""";
        await StoreAsync("checks/unique-values", pinned);
        var read = CheckRecords.Parse(await _records.ReadAsync(BookKeys.UniqueCheck), BackfillJson.Default.BackfilledBuild)!;
        Assert.Equal(new BackfilledBuild(CheckRecords.Format, "000102030405060708090a0b0c0d0e0f"), read);
        Assert.Equal(pinned, JsonSerializer.Serialize(read, BackfillJson.Default.BackfilledBuild));
    }

    [Fact]
    public void Progress_of_a_backfill_is_read_and_written_as_pinned()
    {
        const string pinned = """{"format":1,"build":"","categories":{"user":{"run":"00000000-0000-0000-0000-000000000001","rules":""" +
            """["0001020304050607"],"next":{"partition":1,"after":"user/7"},"conflicting":["user/3"],"unlisted":2}}}""";
        var read = RoundTrip(pinned, BackfillJson.Default.BackfilledBuild);
        Assert.Equal(new BackfillPlace(1, "user/7"), read.Categories!["user"].Next);
    }

    [Fact]
    public void Schedule_of_expiry_is_read_and_written_as_pinned()
    {
        const string pinned = """{"format":1,"policies":"0001020304050607","written":"2026-01-03T00:00:00+00:00","spans":[{"last":7,""" +
            "\"due\"" + """:"2026-02-01T00:00:00+00:00","latest":"2026-01-02T00:00:00+00:00","newest":"2026-01-01T00:00:00+00:00"}]}""";
        Assert.Equal(7, Assert.Single(RoundTrip(pinned, ExpiryJson.Default.ExpiryRecord).Spans).Last);
    }

    [Fact]
    public void Search_for_timers_is_read_and_written_as_pinned() => Assert.Equal(
        new TimerSearchRecord(1, 70, 5000),
        RoundTrip("""{"format":1,"unmarked":70,"nonePending":5000}""", TimerSearchJson.Default.TimerSearchRecord));

    private static T RoundTrip<T>(string pinned, System.Text.Json.Serialization.Metadata.JsonTypeInfo<T> type)
        where T : class, ICheckRecord
    {
        var read = CheckRecords.Parse(new CoordinationRecord("checks/any", Encoding.UTF8.GetBytes(pinned), 0), type)!;
        Assert.Equal(pinned, JsonSerializer.Serialize(read, type));
        return read;
    }

    private ValueTask<CoordinationRecord> StoreAsync(string key, string text) => _records.CreateAsync(key, Encoding.UTF8.GetBytes(text));
}
