using System.Runtime.CompilerServices;
using System.Text;
using System.Text.Json;
using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Operations;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;

namespace Daybook.Core.Tests.Records;

/// <summary>The records that level 0.7.0 has added, against a file with a key and a value in each line. Books hold these bytes, so add
/// lines, but never change one.</summary>
public sealed class GoldenFileTests
{
    private static readonly Guid s_id = Guid.Parse("00112233-4455-6677-8899-aabbccddeeff");
    private static readonly DateTimeOffset s_at = new(2026, 1, 2, 3, 4, 5, TimeSpan.Zero);
    private static readonly Dictionary<string, string> s_golden = ReadGolden();

    private readonly StoredBook _book = new(new MemoryLedgerStore(), new MemoryCoordinator());

    private ICoordinator Records => _book.Coordinator;

    [Fact]
    public async Task Orders_are_read_and_written_as_pinned()
    {
        var deletion = new DeletionPlan(["order/1"], "ada", s_at) { Callers = ["reaction:clerk"], Force = true };
        var patch = new EventPatch("order/1", 1, s_id, "paid", new Dictionary<string, string> { ["/$headers/client.ip"] = "\"none\"" });
        var redaction = new RedactionPlan(["order/1"], [patch], new(s_id, []), "GDPR", null, s_at);
        RemovalOrder[] orders =
            [deletion.ToOrder(), new ForgettingPlan("member/ann").ToOrder(), ClaimRemoval.OrderOf(["member.email"]), redaction.ToOrder()];
        var store = new RemovalStore(Records, new PartitionMap(1));

        foreach (var order in orders.Select(each => each with { Token = s_id, Book = s_id }))
        {
            await store.TryPlaceAsync(order, default);
            await ExpectWrittenAsync($"removals/{order.Id}");
            Assert.Equal(order, await store.ReadAsync(order.Id, default));
        }
        Assert.Equal(["reaction:clerk"], DeletionPlan.Parse(orders[0].Content).Callers!);
        Assert.Equal("member/ann", ForgettingPlan.Parse(orders[1].Content).Subject);
        Assert.Equal(patch.Fields, RedactionPlan.Parse(orders[3].Content).HeadersOf(s_id));
    }

    [Fact]
    public async Task Numbers_of_removals_are_read_and_written_as_pinned()
    {
        await RemovalNumbers.ChangeAsync(
            Records, none => none.With([(s_id, ["deletion/sale", "forgetting"])], DateTimeOffset.UnixEpoch.AddSeconds(1)), default);

        await ExpectWrittenAsync("features/removal-numbers");
        var read = await RemovalNumbers.ReadAsync(Records, default);
        Assert.Equal((1000, 1000, s_id), (read.Last, read.Changed["deletion/sale"], Assert.Single(read.Orders)));
    }

    [Fact]
    public async Task Exposed_spans_are_read_and_written_as_pinned()
    {
        await new ExposedSpans(1, "0001020304050607", 5000, [new(0, 512)]).WriteAsync(Records, new PartitionId(1), default);

        await ExpectWrittenAsync("checks/exposed/1");
        Assert.Equal([new(0, 512), new(5000, 6000)],
            (await ExposedSpans.ReadAsync(Records, new PartitionId(1), "0001020304050607", default)).Within(0, 6000));
    }

    [Fact]
    public async Task Skipped_events_and_hashed_claims_are_read_and_written_as_pinned()
    {
        await Records.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(BookLevels.V07)));
        await Records.CreateAsync("features/hashed-claims", """{"format":1,"erasing":["member.email","member.name"]}"""u8.ToArray());

        await SkippedEvents.AddAsync(_book, "mailer", [s_id], default);
        await HashedClaims.RemoveAsync(_book, ["member.name"], default);

        await ExpectWrittenAsync("features/skipped.mailer");
        await ExpectWrittenAsync("features/hashed-claims");
        Assert.Equal([s_id], await SkippedEvents.ReadAsync(_book, "mailer", default));
        Assert.Equal(["member.email"], (await HashedClaims.ReadAsync(_book, default))!);
    }

    [Fact]
    public void Location_and_forced_deletion_of_a_tenant_are_read_and_written_as_pinned()
    {
        var location = LocationRecord.Of(s_id, new StoragePlace(["/data"], "", "", ""));
        var tenant = new TenantRecord(1, s_at) { Step = TenantRecord.FirstStep, Force = true };

        ExpectWritten(BookKeys.Location, location.ToBytes());
        ExpectWritten("tenants/north.deleted", tenant.ToBytes());
        Assert.Equal(location.Marks, JsonSerializer.Deserialize(location.ToBytes(), LocationRecordJson.Default.LocationRecord)!.Marks);
        Assert.Equal(tenant with { Version = 0 }, TenantRecord.Parse(new("tenants/north.deleted", tenant.ToBytes(), 0)));
    }

    [Fact]
    public void Sources_in_a_command_header_are_read_and_written_as_pinned()
    {
        using var written = new RecordEncoder();
        new CommandHeader(new(s_id), s_at.UtcTicks, new(), 0) { Sources = ResultSources.TextOf("order/1"u8) }.Write(written);

        Assert.Equal(s_golden.GetValueOrDefault(ResultSources.Header), Convert.ToHexString(written.WrittenSpan));
        var read = new RecordDecoder(written.WrittenSpan);
        Assert.True(ResultSources.HasAny(RecordedCommand.Read(ref read).Header(ResultSources.Header), [ResultSources.HashOf("order/1"u8)]));
    }

    /// <summary>Their values are random, so they are only read.</summary>
    [Fact]
    public async Task Key_of_cursors_and_mark_of_removals_are_read_as_pinned()
    {
        await using var book = await Books.OpenAsync(_book.Ledgers, Records);
        foreach (var key in new[] { "features/cursor-key", "feature-caches/removal-mark" })
            await Records.TryPutAsync(key, Encoding.UTF8.GetBytes(s_golden[key]), (await Records.ReadAsync(key))?.Version, default);

        Assert.Equal(Enumerable.Range(0, 32).Select(each => (byte)each), await CursorSecret.EstablishAsync(_book, default));
        Assert.Equal([$"{s_at.UtcTicks}/{s_id:N}"], await book.Client.Partitions.QueryAsync(new RemovalMarksQuery(default), default));
    }

    private static Dictionary<string, string> ReadGolden([CallerFilePath] string here = "") =>
        File.ReadLines(Path.Combine(Path.GetDirectoryName(here)!, "Fixtures", "records-0.7.0.txt")).Select(line => line.Split(' ', 2))
            .ToDictionary(line => line[0], line => line[1]);

    private static void ExpectWritten(string key, ReadOnlySpan<byte> value)
    {
        var text = Encoding.UTF8.GetString(value);
        Assert.True(s_golden.GetValueOrDefault(key) == text, $"The file lacks this line: {key} {text}");
    }

    private async Task ExpectWrittenAsync(string key) => ExpectWritten(key, (await Records.ReadAsync(key))!.Value.Span);
}
