using System.Buffers;
using System.Text.Json;
using Daybook.Embedded;
using Daybook.Servers;
using static Daybook.Cli.Tests.Importing.Club;

namespace Daybook.Cli.Tests.Importing;

/// <summary>The application's serializer writes the events of timers too.</summary>
public sealed partial class TenantMoveTests
{
    [Fact]
    public async Task Ends_of_timers_get_the_case_that_the_serializer_expects()
    {
        await WindAsync(isJson: true);
        await ExpectAsync(0, "Wrote", ["export", "--book", _folder["source"], "--tenant", "north", .. Files]);
        await ExpectAsync(0, "already had 0.", [.. Import, _folder["book"]]);

        await ExpectOnlyPendingBellAsync(isJson: true);
    }

    [Fact]
    public async Task Timers_that_are_not_JSON_move_only_with_their_whole_book()
    {
        await WindAsync(isJson: false);
        await ExpectAsync(0, "cannot tell which timers", ["export", "--book", _folder["source"], "--tenant", "north", .. Files]);
        await ExpectAsync(2, "does not record which timers have fired", [.. Import, _folder["book"]]);
        await ExpectAsync(0, "Wrote", ["export", "--book", _folder["source"], .. Files]);
        await ExpectAsync(2, "into a new book with 2 partitions", [.. Import, _folder["book"], "--partitions", "3"]);
        Assert.False(Directory.Exists(_folder["book"]));

        await ExpectAsync(0, "already had 0.", [.. Import, _folder["book"]]);

        await ExpectOnlyPendingBellAsync(isJson: false);
    }

    private async Task WindAsync(bool isJson)
    {
        await using var book = await Belfry("source", isJson).OpenAsync();
        await SendAsync(book.ForTenant("north"), new Wind("1", 0));
        await SendAsync(book.ForTenant("north"), new Wind("1", 30));
        await Wait.UntilAsync(async () => await book.StoredEventsAsync().CountAsync(e => e.Type == "daybook.timers-ended.v1") == 3,
            "both partitions have their mark, and the first timer has ended");
    }

    private async Task ExpectOnlyPendingBellAsync(bool isJson)
    {
        await using var book = await Belfry("book", isJson).OpenAsync(time: new Tomorrow());
        await Wait.UntilAsync(async () => (await book.ForTenant("north").ReadAsync<Bell>("1")).State!.Rung != "", "a timer fired");
        Assert.Equal("30", (await book.ForTenant("north").ReadAsync<Bell>("1")).State!.Rung);
    }

    private DaybookBuilder Belfry(string name, bool isJson) => new DaybookBuilder().UseEmbedded(_folder[name]).AddTimers()
        .AddHandlers(typeof(BellHandlers)).UseSerializer(new PascalSerializer(isJson ? "" : "!")).Configure(o => o.Partitions = 2);

    internal sealed record Wind(string Bell, int Minutes);

    internal sealed record Strike(string Bell, int Minutes, DateTimeOffset QuietUntil);

    [EventType("belfry.struck")]
    internal sealed record Struck(string Note);

    internal sealed record Bell(string Rung)
    {
        public static Bell Create(Struck e) => new(e.Note);

        public Bell Apply(Struck e) => new(Rung + e.Note);
    }

    internal static class BellHandlers
    {
        public static Decision Handle(Wind c, Bell? bell, CommandContext context) => Decision.Emit(new Struck(""))
            .Schedule(new Strike(c.Bell, c.Minutes, context.Time.AddHours(12)), context.Time.AddMinutes(c.Minutes), $"after {c.Minutes}");

        public static Decision Handle(Strike c, Bell bell, CommandContext context) =>
            context.Time < c.QuietUntil ? Decision.Nothing : Decision.Emit(new Struck($"{c.Minutes}"));
    }

    /// <summary>Reads names only in their declared case. With a prefix, its bodies are not JSON.</summary>
    private sealed class PascalSerializer(string prefix) : IEventSerializer
    {
        public void Serialize(object value, IBufferWriter<byte> destination) =>
            destination.Write(System.Text.Encoding.UTF8.GetBytes(prefix + JsonSerializer.Serialize(value, value.GetType())));

        public object Deserialize(Type type, ReadOnlySpan<byte> data) => JsonSerializer.Deserialize(data[prefix.Length..], type)!;
    }
}
