namespace Daybook.Core.Tests.Designs;

/// <summary>A desk numbers tickets, and serves the oldest one. A ticket names the guest who pays for it.</summary>
internal static class Desks
{
    public static Decision Handle(Join c, Guest? guest) => Decision.Emit(new Joined());

    public static Decision<int> Handle(Draw c, Desk? desk, IAggregates<Ticket> tickets)
    {
        c.Calls?.Add();
        var key = new TicketKey(c.Desk, desk?.Drawn ?? 0);
        return tickets.Find(key) is not null
            ? Decision.Reject("taken")
            : Decision.On<Ticket>(key).Emit(new Printed(c.Guest)).On(c.Desk).Emit(new Drawn()).Return(key.Number);
    }

    public static Decision<int> Handle(DrawByTag c, Desk? desk, Guest guest)
    {
        c.Calls.Add();
        var key = new TicketKey(c.Desk, desk?.Drawn ?? 0);
        return Decision.Emit(new Tagged(key, c.Guest)).On<Desk>(c.Desk).Emit(new Drawn()).Return(key.Number);
    }

    public static Decision Handle(Serve c, Desk desk, IAggregates<Ticket> tickets, IAggregates<Guest> guests)
    {
        var ticket = tickets.Get((c.Desk, desk.Served));
        return Decision.Emit(new Served()).On<Guest>(ticket.Guest).Emit(new Billed(guests.Get(ticket.Guest).Bills + 1));
    }

    public static Decision Handle(Try c, Desk? desk, IAggregates<Guest> guests) => c.Decide(guests);

    public static Guest? Read(LastGuest query, Desk desk, IAggregates<Ticket> tickets, IAggregates<Guest> guests) =>
        guests.Find(tickets.Get((query.Desk, desk.Drawn - 1)).Guest);

    public static IEnumerable<string> Read(AllGuests query, Desk desk, IAggregates<Ticket> tickets) =>
        tickets.GetMany(Enumerable.Range(0, desk.Drawn).Select(number => (query.Desk, number))).Select(ticket => ticket.Guest);

    internal readonly record struct TicketKey(string Desk, int Number);

    internal sealed record Join(string Guest);

    internal sealed record Draw(string Desk, string Guest, Calls? Calls = null);

    internal sealed record DrawByTag(string Desk, string Guest, Calls Calls);

    internal sealed record Serve(string Desk);

    internal sealed record Try(string Desk, Func<IAggregates<Guest>, Decision> Decide);

    internal sealed record LastGuest(string Desk);

    internal sealed record AllGuests(string Desk);

    [EventType("desks.joined")]
    internal sealed record Joined;

    [EventType("desks.billed")]
    internal sealed record Billed(int Bills);

    [EventType("desks.drawn")]
    internal sealed record Drawn;

    [EventType("desks.served")]
    internal sealed record Served;

    [EventType("desks.printed")]
    internal sealed record Printed(string Guest);

    [EventType("desks.tagged")]
    internal sealed record Tagged([Tag("desk-ticket")] TicketKey Ticket, string Guest);

    internal sealed record Desk(int Drawn, int Served)
    {
        public static Desk Create(Drawn e) => new(1, 0);

        public Desk Apply(Drawn e) => this with { Drawn = Drawn + 1 };

        public Desk Apply(Served e) => this with { Served = Served + 1 };
    }

    [Aggregate("desk-ticket")]
    internal sealed record Ticket(string Guest)
    {
        public static Ticket Create(Printed e) => new(e.Guest);

        public static Ticket Create(Tagged e) => new(e.Guest);
    }

    internal sealed record Guest(int Bills)
    {
        public static Guest Create(Joined e) => new(0);

        public Guest Apply(Billed e) => this with { Bills = e.Bills };
    }

    internal sealed class Calls
    {
        private int _count;

        public int Count => _count;

        public void Add() => Interlocked.Increment(ref _count);
    }
}
