using Daybook.Releases.Features;
using Daybook.Releases.Samples;

namespace Daybook.Releases.TimerKeys;

[EventType("billed.v1")]
public sealed record Billed;

public sealed record Bill(int Count)
{
    public static Bill Create(Billed e) => new(1);

    public Bill Apply(Billed e) => new(Count + 1);
}

/// <summary>Sets the expiry, or cancels it if there is no time.</summary>
public sealed record SendBill(string Seat, DateTimeOffset? Until);

public static class BillHandlers
{
    public static Decision Handle(SendBill command, Seat? seat, [KeyedBy(nameof(SendBill.Seat))] Bill? bill)
    {
        var held = seat is null ? Decision.On(command.Seat).Emit(new Held()) : Decision.Nothing;
#if BEFORE_0_7_0
        var billed = held.On(command.Seat).Emit(new Billed());
#else
        var billed = held.On(command.Seat).Emit(new Billed()).On<Seat>(command.Seat); // the upgrade step
#endif
        return command.Until is { } until ? billed.Schedule(new Expire(command.Seat), until, "expiry") : billed.Cancel("expiry");
    }
}

/// <summary>Pending timers whose key means both a seat and its bill. 0.4.0 stores them in the seat, and 0.5.0 in the bill.</summary>
internal sealed class TimerKeysSample(string folder) : Sample(folder)
{
    public static IReadOnlyList<string> Seats { get; } = ["kept", "cancelled", "replaced"];

    public override IEnumerable<Step> Steps => Seats.Select((seat, index) => Step.Of(index + 1, new SendBill(seat, FeaturesSample.Due)));

    public override Step Next => Step.Of(9000, new SendBill("cancelled", null));

    protected override DaybookBuilder Builder() =>
        base.Builder().AddHandlers(typeof(SeatHandlers)).AddHandlers(typeof(BillHandlers)).AddTimers();

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var seat in Seats)
        {
            yield return await book.StateAsync<Seat>(seat);
            yield return await book.StateAsync<Bill>(seat);
        }
    }
}
