using System.Collections.Immutable;
using Daybook.Reactions;

namespace Daybook.Testing.Tests.Lives;

/// <summary>A saga with a timeout and a compensation, and a reaction with dead letters that a later release adds.</summary>
internal sealed class Orders(Scope scope) : Feature
{
    private const string Mailed = "mailed", DeadLetter = "dead letter", NoReceipt = "none";

    private static readonly int[] s_deadlines = [1, 14, 200];

    private ImmutableList<(Place Order, string? Receipt)> _orders = [];

    public override void AddHandlers(DaybookBuilder book, int release) => book.AddHandlers(typeof(OrderHandlers));

    public override void AddConsumers(DaybookBuilder book, int release, Outside outside)
    {
        _ = outside.BillsInOrder ? book.AddReaction<OrderedBilling>() : book.AddReaction<Billing>();
        if (release >= 2)
            book.AddReaction<Receipts>();
    }

    public override (object Command, string Outcome) Next(Random random, Situation now, int ticket)
    {
        var deadline = now.Today + s_deadlines[random.Next(s_deadlines.Length)];
        var order = new Place($"o{ticket}", CardWorks: random.Next(2) == 0, AddressWorks: random.Next(5) > 0, deadline);
        _orders = _orders.Add((order, now.Release < 2 ? NoReceipt : order.AddressWorks ? Mailed : DeadLetter));
        return (order, "accepted");
    }

    /// <summary>Notes that all dead letters were replayed.</summary>
    public void Replayed() => _orders = _orders.ConvertAll(each => each.Receipt == DeadLetter ? (each.Order, Mailed) : each);

    /// <summary>Partitions are merged by the clocks of their owners, so a reaction may get events from shortly before its start. Their
    /// receipts are not compared.</summary>
    public void Repartitioned() => _orders = _orders.ConvertAll(each => each.Receipt == NoReceipt ? (each.Order, null) : each);

    /// <summary>A rewind can mail orders from before the reaction's start, and fail again for an address whose letter was replayed.
    /// Those receipts are not compared.</summary>
    public void Rewound() => _orders = _orders.ConvertAll(each =>
        each is (_, NoReceipt) or ({ AddressWorks: false }, Mailed) ? (each.Order, null) : each);

    public override async Task CompareAsync(Inspection inspection)
    {
        var own = (await inspection.Book.DeadLetters.ListAsync())
            .Where(letter => letter.Reaction != "fraud" && Scope.Of(letter.Stream) == scope).ToList();
        if (inspection.HasHadCrashLoop)
            await ReplayBlamedAsync(inspection.Book, own);
        var letters = own.Select(letter => letter.Stream.Value).ToHashSet();
        var effects = inspection.Outside.Effects;
        foreach (var (order, receipt) in _orders)
        {
            await CompareAsync(inspection, order);
            var stored = scope.Stored(order.Order);
            var found = letters.Remove($"order/{stored}") ? DeadLetter : effects.Mailed.Contains(stored) ? Mailed : NoReceipt;
            if (found != NoReceipt || !inspection.IsHeldUp(Receipts.Name))
                inspection.Expect("receipt", order.Order, receipt ?? found, found);
        }
        inspection.Expect("receipt", "dead letters without an order", "", string.Join(' ', letters));
    }

    /// <summary>A reaction cannot tell who has ended its process. An operator replays such letters, and the next comparison sees the
    /// result.</summary>
    private static async Task ReplayBlamedAsync(Book book, List<DeadLetter> letters)
    {
        foreach (var letter in letters.Where(letter => letter.Error.Contains("The process ended during", StringComparison.Ordinal)))
            await book.DeadLetters.ReplayAsync(letter.Reaction, letter.Stream, letter.Version);
    }

    private async Task CompareAsync(Inspection inspection, Place place)
    {
        var (order, payment) = place.CardWorks ? ("placed paid", "reserved")
            : inspection.Now.Today < place.Deadline ? ("placed declined", "reserved")
            : ("placed declined cancelled", "reserved released");
        inspection.ExpectSteps("order", place.Order, order, (await inspection.StateAsync<Order>(place.Order))?.Steps);
        inspection.ExpectSteps("payment", place.Order, payment, (await inspection.StateAsync<Payment>(place.Order))?.Steps);
        var charges = inspection.Outside.Effects.Charges.GetValueOrDefault(scope.Stored(place.Order), []).Select(_ => "charged");
        inspection.ExpectSteps("card", place.Order, "charged", string.Join(' ', charges));
    }
}
