using System.Text;
using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Expiry;

/// <summary>An event that sets a timer outlives the later events of its stream.</summary>
[Slow]
public sealed class KeptEventTests
{
    private static readonly StreamId s_parcel = new("parcel/p");

    [Fact]
    public async Task Event_before_expired_ones_is_redacted()
    {
        await using var metered = new MeteredBook { Policies = all => all.Category<Parcel>(Retention.For(TimeSpan.FromDays(30))) };
        await using (var first = await OpenAsync())
        {
            await first.Send(new Label("p", "Elm Street 1", IsWatched: true));
            for (var scans = 0; scans < 1100; scans++)
                await first.Send(new Label("p", $"depot {scans}", IsWatched: false));
        }
        metered.Time.Advance(TimeSpan.FromDays(31));
        await using var book = await OpenAsync();
        await book.Send(new Label("p", "last depot", IsWatched: false));
        await book.Expiry!.WorkAsync(rests: false, default);
        var gap = await Assert.ThrowsAsync<DaybookException>(
            async () => await book.Streams.ReadAsync(s_parcel, direction: ReadDirection.Backwards).CountAsync());
        Assert.Equal(ErrorCode.Truncated, gap.Code);

        await book.Admin.RedactAsync(new RedactionRequest(s_parcel, [1], [new("place")], "Ticket") { IncludeDoubtful = true });

        var kept = await book.Streams.ReadAsync(s_parcel, new StreamVersion(1), ReadDirection.Backwards).FirstAsync();
        Assert.Equal("""{"place":"[redacted]"}""", Encoding.UTF8.GetString(kept.Data.Span));

        ValueTask<Book> OpenAsync() => metered.Builder().AddHandlers(typeof(Handlers)).AddTimers().OpenAsync(time: metered.Time);
    }

    private sealed record Label(string Parcel, string Place, bool IsWatched);

    [EventType("parcel.labeled")]
    private sealed record Labeled(string Place);

    private sealed record Parcel(int Labels)
    {
        public static Parcel Create(Labeled e) => new(1);

        public Parcel Apply(Labeled e) => new(Labels + 1);
    }

    private static class Handlers
    {
        public static Decision Handle(Label c, Parcel? parcel, CommandContext context) => c.IsWatched
            ? Decision.Emit(new Labeled(c.Place)).Schedule(new Label(c.Parcel, "lost", false), context.Time.AddYears(1), "watch")
            : Decision.Emit(new Labeled(c.Place));
    }
}
