using System.Text;
using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;
using Daybook.Servers.Fuzzing;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Fuzzing;

/// <summary>A damaged record of JSON is reported as damage when it is read, not as another exception when it is used.</summary>
public sealed class CoordinationFuzzTests
{
    private const string Book = "6f2d2a5e-0000-4000-8000-000000000001";
    private const string Key = "journals/0";
    private const string ShapeSample =
        "{ a: [{ n: int?, next: @1 }], b: [string => enum(A=0, B=1 as b)], c: { } by $type(\"x%0020\": { d: decimal }) }";

    private readonly Fuzzer _fuzzer = new(Tier.Size(300, 50_000)) { Mutate = Mutations.OfJson };

    [Fact]
    public async Task Manifest_with_pages()
    {
        var coordinator = new MemoryCoordinator();
        var whole = new JournalManifest
        {
            Ledgers = [.. Enumerable.Range(0, 9).Select(i => new JournalLedger(new LedgerId(i), new JournalOffset(i)))],
            RecoveryPoint = new RecoveryPoint(new LedgerId(9), default),
            Truncated = [new LedgerId(10)],
        };
        var (stored, version) = await new ManifestRecord(coordinator, Key) { Limits = new(2, 2) }.WriteAsync(whole, null, default);
        await _fuzzer.RunAsync([stored.ToBytes(), whole.ToBytes()], async bytes =>
        {
            version = (await coordinator.UpdateAsync(Key, bytes, version)).Version;
            var read = (await new ManifestRecord(coordinator, Key).ReadWholeAsync(default))!;
            var chain = new JournalChain(JournalManifest.Parse(Key, bytes), new ChainPages(coordinator, Key));
            foreach (var (index, link) in read.Ledgers.Index())
            {
                Assert.Equal(link, await chain.AtAsync(index, default));
                Assert.NotNull(await chain.FindAsync(link.Id, default));
                Assert.Contains(await chain.LedgerOfAsync(link.First, default), read.Ledgers);
            }
        });
    }

    [Fact]
    public Task Page_of_a_chain() => RunAsync(bytes => ChainPage.Parse("chains/0-1-a", bytes).Describe("1-a"),
        """{"parts":[],"ledgers":[{"id":1,"first":0,"rewritten":3},{"id":2,"first":5}],"format":1,"basis":4}""",
        """{"parts":[{"name":"1-b","level":0,"count":2,"first":0,"low":1,"high":2,"sum":5}],"ledgers":[],"format":1,"basis":null}""");

    [Fact]
    public Task Metadata_of_a_ledger() => RunAsync(
        bytes => _ = LedgerOrigin.TryRead(bytes) ?? throw new DaybookException(ErrorCode.Corrupted, "It has no origin."),
        $$"""{"format":1,"purpose":"Rewritten","book":"{{Book}}","partitions":8,"partition":3,"epoch":7,"first":12,"rewrites":5}""");

    [Fact]
    public Task Key_naming() => RunAsync(bytes => NamingRecord.Parse(bytes), """{"format":1,"naming":"Exact","mixed":false}""");

    [Fact]
    public Task Level() => RunAsync(
        bytes => NamingRecord.Parse(bytes), """{"format":2,"naming":"Exact","mixed":false,"level":"0.2.0","raising":"0.3.0"}""");

    [Fact]
    public Task Body_with_personal_data() =>
        RunAsync(bytes => SealedBody.Read(bytes, out _), """{"$p":{"ann":"AAEC","bob":"AA=="},"a":1}""");

    [Fact]
    public Task Number_of_partitions() => new Fuzzer(100).RunAsync(["16"u8.ToArray()], async bytes =>
        Assert.InRange((await StoredBook.ReadPartitionsAsync(await HoldingAsync(BookKeys.Partitions, bytes), default))!.Value,
            1, 4096));

    [Fact]
    public Task Relocated_ledgers() => new Fuzzer(Tier.Size(200, 50_000)).RunAsync(["8 relocated 20 to 100"u8.ToArray()], bytes =>
    {
        if (PartitionsRecord.Parse(Encoding.ASCII.GetString(bytes)).Relocation is { } moved)
            Assert.Equal(moved.Last, moved.InBook(moved.InStore(moved.Last)));
    });

    [Fact]
    public async Task Record_of_shapes()
    {
        var (coordinator, key) = (new MemoryCoordinator(), $"{BookKeys.Shapes}/0");
        var shape = new RecordedShape(StoredKind.State, "a", TypeShape.IdOf(ShapeSample), ShapeSample) { Fingerprint = 5 };
        await new ShapeRecords([], 0).TryAddAsync(coordinator, [shape, shape with { Supersedes = Supersession.Unused }], default);
        await _fuzzer.RunAsync([(await coordinator.ReadAsync(key))!.Value.ToArray()], async bytes =>
        {
            foreach (var read in (await ShapeRecords.ReadAsync(await HoldingAsync(key, bytes), default)).Shapes)
                read.Parse();
        });
    }

    [Fact]
    public Task Text_of_a_shape() => new Fuzzer(Tier.Size(1000, 200_000)).RunAsync([Encoding.UTF8.GetBytes(ShapeSample)], bytes =>
    {
        var read = new RecordedShape(StoredKind.Event, "a", "", Encoding.UTF8.GetString(bytes)).Parse();
        ShapeComparison.Of([read], ShapeParser.TryParse(ShapeSample)!);
    });

    [Fact]
    public void Name_with_half_a_surrogate_pair_is_damage() => Assert.Equal(ErrorCode.Corrupted,
        Assert.Throws<DaybookException>(() => NamingRecord.Parse("""{"\ud800":1}"""u8)).Code);

    [Fact]
    public Task Witnesses_of_keys()
    {
        var (store, damaged) = (new MemorySubjectKeyStore(), new DaybookException(ErrorCode.Corrupted, "The check runs again."));
        var witnesses = KeyWitnesses.None.With([new("a/1", new byte[32]), new("a/2", default, DateTimeOffset.UnixEpoch)]);
        return _fuzzer.RunAsync([witnesses.ToBytes()], async bytes =>
        {
            var read = CheckRecords.Parse(new CoordinationRecord(BookKeys.KeysCheck, bytes, 0), WitnessJson.Default.KeyWitnesses);
            Assert.False(await (read ?? throw damaged).AreInAsync(store, default));
        });
    }

    [Fact]
    public Task Backfilled_build() => RunAsync(
        bytes => Assert.NotNull((CheckRecords.Parse(new(BookKeys.UniqueCheck, bytes, 0), BackfillJson.Default.BackfilledBuild)
            ?? throw new DaybookException(ErrorCode.Corrupted, "The check runs again.")).Build),
        """{"format":1,"build":"0123456789abcdef"}""",
        """{"format":1,"build":"","categories":{"a":{"run":"00000000-0000-0000-0000-000000000001","rules":["01"],"next":""" +
        """{"partition":1,"after":"a/7"},"conflicting":["a/3"],"unlisted":2}}}""");

    [Fact]
    public Task Subscription()
    {
        var state = new SubscriptionState
        {
            Filter = "all",
            Position = new BookPosition(new Guid(Book), [default, default]).ToString(),
            Members = [new SubscriptionMember("a", 1, [0, 1]) { Attempt = new AttemptRecord(0, "ba9876543210", 1, default) }],
            Crashes = "12",
            Parked = [new ParkedRecord(1, 2, "wallet/a", 3, "why", DateTimeOffset.UnixEpoch)],
            Attempts = [new AttemptRecord(1, "0123456789ab", 2, DateTimeOffset.UnixEpoch)],
        };
        return _fuzzer.RunAsync([state.ToBytes()], bytes =>
        {
            var read = SubscriptionState.Parse(new CoordinationRecord("subscriptions/a", bytes, 0));
            _ = read.Holds("a", default);
            _ = read.Attempted(default, []);
            _ = read.Members.Aggregate(read, (left, member) => left.Crashed(member)).IsSuspect(default);
            _ = read.Passed(read.Parked.Select(parked => KeyValuePair.Create(new PartitionId(parked.Partition), default(ReadPlace))));
        });
    }

    [Fact]
    public Task Progress_of_a_reaction() => RunAsync(
        bytes => ProgressState.Parse(new CoordinationRecord("reactions/a.0", bytes, 0))
            .Advance(new JournalOffset(9), null, new Epoch(9), default).Before(default).Within(default, new JournalOffset(5)),
        """{"format":1,"epoch":7,"history":[[1,0],[9,4]],"published":{"offset":3,"id":"00112233-4455-6677-8899-aabbccddeeff"}}""");

    [Fact]
    public Task Former_positions()
    {
        var former = new FormerPositions
        {
            Book = new Guid(Book), Partitions = 1, Marks = [[0, 0, 0], [5, 2, 3]],
            Reactions = new Dictionary<string, long[]> { ["r"] = [1, 1] },
        };
        return _fuzzer.RunAsync([former.ToBytes()], async bytes =>
        {
            var read = (await FormerPositions.ReadAsync(await HoldingAsync(FormerPositions.Key, bytes), default))!;
            read.Find(new BookPosition(read.Book, new ReadPlace[read.Partitions]), default);
            read.StartOf("r", default, new JournalOffset(2));
        });
    }

    private static async Task<ICoordinator> HoldingAsync(string key, byte[] value)
    {
        var coordinator = new MemoryCoordinator();
        await coordinator.CreateAsync(key, value);
        return coordinator;
    }

    private Task RunAsync(Action<byte[]> decode, params string[] samples) =>
        _fuzzer.RunAsync([.. samples.Select(Encoding.UTF8.GetBytes)], decode);
}
