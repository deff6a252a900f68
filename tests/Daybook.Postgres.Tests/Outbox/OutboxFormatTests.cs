using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Rpc;

namespace Daybook.Postgres.Tests.Outbox;

/// <summary>Rows wait across releases, so these bytes must stay readable.</summary>
public sealed class OutboxFormatTests
{
    private const string Key = "00064748462040000123456789abcdef-000000001";
    private const string Least = """{"format":1,"id":"019b76da-a800-7000-8000-000000000001","at":"2026-01-01T00:00:00+00:00",""" +
        "\"type\":\"T\",\"stream\":\"s\",\"body\":{}}";

    private static readonly string s_row = """
        {"format":1,"id":"019b76da-a800-7000-8000-000000000001","isIdGiven":true,"at":"2026-01-01T00:00:00+00:00",
        "type":"Daybook.Postgres.Tests.Outbox.Jot","stream":"diary/@tenant:north/ann",
        "body":{"diary":"ann","text":"a","daybook.shape":"0123456789ab"},"tenant":"north","user":"u","correlationId":"c","causationId":"d",
        "traceParent":"00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01","expected":0,"headers":{"daybook.scope":"north"}}
        """.ReplaceLineEndings("");

    [Fact]
    public void Keys_rows_and_letters_have_their_golden_form()
    {
        var entry = OutboxEntry.Parse(s_row);

        Assert.Equal(Key, OutboxKey.First(entry.At, new("00000000-0000-0000-0123-456789abcdef")));
        Assert.Equal(s_row, entry.ToJson());
        Assert.Matches("true,\"fingerprint\":18446744073709551615,", (entry with { Fingerprint = ulong.MaxValue }).ToJson());
        Assert.Equal(s_row[..^1] + ",\"rejection\":\"no\",\"failure\":\"HandlerFailed\"}",
            (entry with { Rejection = "no", Failure = ErrorCode.HandlerFailed }).ToJson());
    }

    [Fact]
    public void Members_and_keys_of_level_0_5_0_have_their_golden_form()
    {
        var row = Least.Replace("\"body\":{}", """
            "others":["t"],"book":"019b76da-a800-7000-8000-000000000002","body":{},"expected":9223372036854775806,"expectedSet":"!,0,"
            """, StringComparison.Ordinal);

        Assert.Equal(row, OutboxEntry.Parse(row).ToJson());
        Assert.Equal(OutboxKey.LetterOf(Key, default), OutboxKey.LetterOf($"0006474846204001.{Key}", default));
        Assert.Equal($"0006474846204001.{Key[..^1]}2", OutboxKey.Next($"0006474846204001.{Key}"));
        Assert.Equal("126 00", BytesOf(new RowBookQuery()));
    }

    [Fact]
    public void Requests_have_their_golden_bytes()
    {
        var (entry, address) = (OutboxEntry.Parse(Least), new LetterAddress(new(1), "r", new("s"), new(2)));
        var json = $"{Least.Length:X2}{Convert.ToHexString(Encoding.UTF8.GetBytes(Least))}";

        Assert.Equal("121 016F016B01", BytesOf(new RelayQuery("o", "k", awaitsRow: true)));
        Assert.Equal($"122 016F01017201730200000000000000{json}0165", BytesOf(new AddLetterQuery("o", address, new(entry, "e"))));
        Assert.Equal("123 016F01017201730200000000000000", BytesOf(new FindLetterQuery("o", address)));
        Assert.Equal($"124 016F{json}", BytesOf(new SealQuery("o", entry)));
        Assert.Equal($"125 01000000{json}", BytesOf(new CloseIdQuery(new(1), entry)));
    }

    [Fact]
    public async Task Golden_row_has_one_effect_even_if_a_restore_brings_it_back()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        for (var copies = 0; copies < 2; copies++)
        {
            await club.InsertAsync(Key, s_row);
            await club.ReleaseAsync();
        }

        Assert.Equal("a", (await club.Book.ForTenant("north").ReadAsync<Diary>("ann")).State?.Text);
        Assert.Equal(2, club.Doorman.LastPassed!.CausedAt); // keeps the given id for ever, and searches ids of any age
        Assert.Empty(await club.Book.DeadLetters.ListAsync());
    }

    [Fact]
    public async Task Unreadable_rows_stay_and_are_reported_while_others_pass()
    {
        await using var club = new ClubHost();
        await club.StartAsync();
        await club.InsertAsync(Key, s_row.Replace("\"format\":1", "\"format\":2", StringComparison.Ordinal));
        await club.InsertAsync("x", "{");
        await club.StartAsync();

        Assert.IsType<Outcome.Accepted>(await club.RelayAsync(new Jot("ann", "a")));
        await club.BlockedAsync("cannot be sent yet. A command in the outbox");
        Assert.Equal(2, (await club.RowsAsync()).Count);
    }

    [Fact]
    public async Task Restore_keeps_a_letter_whose_partition_is_empty()
    {
        await using var club = new ClubHost { Doorman = { Rejects = true } };
        await club.StartAsync();
        await club.RelayAsync(new Jot("ann", "a"));
        var coordinator = club.Book.Storage.Value!.Coordinator;
        var record = await coordinator.ReadAsync(Assert.Single(await new LetterStore(coordinator).ListAsync(default)).Key.Head);

        Assert.Single(LetterCopies.Restore([record!], [0, 0], time: null, dropped: null));
    }

    private static string BytesOf(RpcRequest request)
    {
        using var encoder = new RecordEncoder();
        request.Write(encoder);
        return $"{(int)request.Kind} {Convert.ToHexString(encoder.WrittenSpan)}";
    }
}
