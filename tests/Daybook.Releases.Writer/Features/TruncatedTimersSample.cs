using Daybook.Embedded;
using Daybook.Releases.Samples;
using Daybook.Releases.Truncation;
#if BEFORE_0_4_0
using Daybook.Tiering;
#endif

namespace Daybook.Releases.Features;

/// <summary>A book whose timers were set before a truncation. 0.1.0 keeps them only in the read models.</summary>
internal sealed class TruncatedTimersSample(string folder) : Sample(folder)
{
    private static readonly string[] s_seats = ["fired", "pending", "bought", "host", "guest"];

    private int _partitions = 1;

    public override IEnumerable<Step> Steps => Filler.Steps.TakeLast(3);

    public override Step Next => Step.Of(9000, new Buy("fired"));

    protected override int Partitions => _partitions;

    /// <summary>Replaces the book with a copy that has another number of partitions.</summary>
    public async Task RepartitionAsync(int partitions)
    {
        await using (var book = await OpenAsync())
        {
            var target = new DaybookBuilder().UseEmbedded(PathOf("moved"), SmallStore).Configure(o => o.MaxRecordBytes = 16 * 1024);
            await book.RepartitionAsync(target, partitions);
        }
        Directory.Delete(BookFolder, recursive: true);
        Directory.Move(PathOf("moved"), BookFolder);
        _partitions = partitions;
    }

    protected override DaybookBuilder Builder() => base.Builder()
        .AddHandlers(typeof(SeatHandlers)).AddHandlers(typeof(GuestHandlers)).AddHandlers(typeof(LabelHandlers)).AddTimers();

    protected override async Task WriteAsync()
    {
        await RunAsync(
        [
            Step.Of(1, new Hold("fired", DateTimeOffset.UnixEpoch)),
            Step.Of(2, new Hold("pending", FeaturesSample.Due)),
            Step.Of(3, new Hold("bought", FeaturesSample.Due)),
            Step.Of(4, new Buy("bought")),
            Step.Of(5, new Hold("guest", FeaturesSample.Due)),
            Step.Of(6, new Buy("guest")),
            Step.Of(7, new HoldWithGuest("host", "guest", FeaturesSample.Due)),
        ]);
        await using var book = await OpenAsync();
        await BookReading.UntilAsync("the timer has fired", async () => (await book.ReadAsync<Seat>("fired")).State!.Expiries == 1);
        await Filler.SendAsync(book);
        await BookReading.UntilAsync("the first ledger is truncated", async () =>
            (await book.TruncateAsync(new PartitionId(0), book.Partitions[0].Head!.Value)).Value > 0);
        await book.SettleAsync();
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var seat in s_seats)
            yield return await book.StateAsync<Seat>(seat);
    }
}

/// <summary>Sets a timer whose command does not name the seat that has set it.</summary>
public sealed record HoldWithGuest(string Seat, string Guest, DateTimeOffset Until);

public static class GuestHandlers
{
    public static Decision Handle(HoldWithGuest command, Seat? seat) =>
        Decision.Emit(new Held()).Schedule(new Expire(command.Guest), command.Until, "expiry");
}
