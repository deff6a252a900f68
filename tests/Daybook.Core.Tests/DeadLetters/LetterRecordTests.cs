using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Tests.Journals;
using Daybook.Memory;
using Daybook.Servers.Fuzzing;

namespace Daybook.Core.Tests.DeadLetters;

/// <summary>Dead letters as the coordinator holds them.</summary>
public sealed class LetterRecordTests
{
    private const string GoldenKey = "dead-letters/pay.0596124a5223c11a26d680ecbbdd7e3a6a242307";
    private const string Golden =
        "{\"format\":1,\"reaction\":\"pay\",\"stream\":\"order/7\",\"version\":3,\"partition\":1,\"offset\":12,\"type\":\"paid\"," +
        "\"time\":\"2020-01-01T00:00:00+00:00\",\"id\":\"7ce24cae-4967-86a9-9369-1322aaf18528\",\"attempts\":5," +
        "\"failedAt\":\"2020-01-01T01:00:00+00:00\",\"error\":\"Declined.\",\"parts\":1," +
        "\"content\":\"Ant9AAAAAAAAAAAAAAAAAAAAAQAAfItNjtcIAAAA\"}";

    private static readonly DateTimeOffset s_time = new(2020, 1, 1, 0, 0, 0, TimeSpan.Zero);
    private static readonly RecordedEvent s_paid = new(
        new StreamId("order/7"), new StreamVersion(3), new Position(new PartitionId(1), new JournalOffset(12)), "paid", "{}"u8.ToArray(),
        new EventMetadata { CommandId = new CommandId(new Guid("00000000-0000-0000-0000-000000000001")), Time = s_time });

    private static readonly LetterKey s_key = LetterKey.Of("pay", s_paid.Stream, s_paid.Version, new PartitionMap(1));

    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Letter_keeps_its_keys_and_bytes()
    {
        await CreateAsync(_coordinator, s_paid);
        await new LetterStore(_coordinator).MarkReplayedAsync(s_key, s_time, default);

        Assert.Equal(
            [(GoldenKey, Golden), ($"{GoldenKey}.replayed-637134336000000000", """{"format":1,"content":""}""")],
            (await RecordsAsync()).Select(record => (record.Key, Encoding.UTF8.GetString(record.Value.Span))));
        Assert.Equal(new PartitionMap(64).Of(s_paid.Stream), s_key.PartitionIn(new PartitionMap(64)));
    }

    [Fact]
    public void Unfinished_replay_keeps_its_bytes()
    {
        var golden = Golden.Replace(
            "\"parts\"", "\"unfinished\":{\"count\":2,\"at\":\"2020-01-01T00:00:00+00:00\"},\"parts\"", StringComparison.Ordinal);

        var letter = LetterRecord.Parse(new(GoldenKey, Encoding.UTF8.GetBytes(golden), 0));

        Assert.Equal((new UnfinishedReplays(2, s_time), golden), (letter.Unfinished, Encoding.UTF8.GetString(letter.ToBytes())));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task Large_event_is_whole_after_an_interrupted_write_is_repeated(int lastWrite)
    {
        var (body, writes, store) = (new byte[40_000], 0, new LetterStore(_coordinator));
        new Random(1).NextBytes(body);
        var metadata = s_paid.Metadata with { Tenant = "north", Headers = new Dictionary<string, string> { ["user"] = "ada" } };
        var large = s_paid with { Data = body, Metadata = metadata, Tags = ["order/7", "customer/1"], ContentType = "image/png" };
        var crashing = new InterruptedCoordinator(_coordinator)
        {
            AfterCreate = () => ++writes == lastWrite ? throw new IOException() : Task.CompletedTask,
        };

        await Assert.ThrowsAsync<IOException>(() => CreateAsync(crashing, large));
        Assert.Equal(lastWrite == 3 ? 1 : 0, (await store.ReadPendingAsync(null, default)).Count);
        await CreateAsync(_coordinator, large);

        var read = await store.ReadEventAsync(s_key, (await store.ReadAsync(s_key, default))!, default);
        Assert.Equal(body, read.Data.ToArray());
        Assert.Equal(large.Tags, read.Tags);
        Assert.Equal(metadata.Headers, read.Metadata.Headers);
        Assert.Equal(metadata, read.Metadata with { Headers = metadata.Headers });
        Assert.Equal(large, read with { Data = large.Data, Tags = large.Tags, Metadata = metadata });
    }

    [Fact]
    public async Task Largest_letter_fits_into_a_record()
    {
        var stream = new StreamId(new string('ü', StreamId.MaxLength));
        await CreateAsync(_coordinator, s_paid with { Stream = stream, Data = new byte[20_000] }, new string('ü', 100_000));

        Assert.Equal(1000, Assert.Single(await new LetterStore(_coordinator).ReadPendingAsync(null, default)).Error.Length);
    }

    [Theory]
    [InlineData(12, false)]
    [InlineData(13, true)]
    public async Task Restore_keeps_a_letter_only_with_its_event(long end, bool isKept)
    {
        await CreateAsync(_coordinator, s_paid with { Data = new byte[20_000] });
        await _coordinator.CreateAsync("shapes/0", "{}"u8.ToArray());
        List<CoordinationRecord> records = [.. await RecordsAsync(), (await _coordinator.ReadAsync("shapes/0"))!];

        Assert.Equal(isKept ? records : records[^1..], LetterCopies.Restore(records, [0, end], time: null, dropped: null));
    }

    [Fact]
    public async Task Restore_leaves_out_a_letter_that_was_deleted_during_the_backup()
    {
        await CreateAsync(_coordinator, s_paid with { Data = new byte[20_000] });

        Assert.All(await RecordsAsync(), left => Assert.Empty(LetterCopies.Restore([left], [0, 13], time: null, dropped: null)));
    }

    [Fact]
    public void Later_format_is_refused() => Assert.Equal(ErrorCode.NewerFormat,
        Assert.Throws<DaybookException>(() => LetterRecord.Parse(new(GoldenKey, """{"format":2}"""u8.ToArray(), 0))).Code);

    [Fact]
    public Task Damaged_record_gets_a_named_error() =>
        new Fuzzer(Tier.Size(300, 50_000)) { Mutate = Mutations.OfJson }.RunAsync([Encoding.UTF8.GetBytes(Golden)], bytes =>
        {
            var letter = LetterRecord.Parse(new CoordinationRecord(GoldenKey, bytes, 0));
            Assert.Equal(letter.Describe().Stream, LetterContent.Join(s_key, letter, [letter.Content]).Stream);
        });

    private static async Task CreateAsync(ICoordinator coordinator, RecordedEvent recorded, string error = "Declined.")
    {
        var parts = LetterContent.Split(recorded);
        var letter = LetterRecord.Of("pay", recorded, parts, new LetterFailure(5, s_time.AddHours(1), error));
        var key = LetterKey.Of("pay", recorded.Stream, recorded.Version, new PartitionMap(1));
        await new LetterStore(coordinator).CreateAsync(key, letter, parts, default);
    }

    private async Task<List<CoordinationRecord>> RecordsAsync()
    {
        var records = new List<CoordinationRecord>();
        foreach (var key in await _coordinator.ListAsync(BookKeys.DeadLetters))
            records.Add((await _coordinator.ReadAsync(key))!);
        return records;
    }
}
