using System.Globalization;
using System.Text.Json.Serialization;

namespace Daybook.Core.Tests.Shapes;

/// <summary>The types by which the releases of a box office name seats and buyers.</summary>
internal static class Seats
{
    public enum Zone { Stalls, Circle }

    public enum MoreZones { Box, Circle, Stalls }

    public enum FewerZones { Circle }

    public enum OtherZones { Stalls, Box = 2 }

    public enum RenamedZone { Stalls, Balcony }

    [Flags] public enum Extras { Aisle = 1, Table = 2 }

    [Flags] public enum MoreExtras { Aisle = 1, Table = 2, Lamp = 4 }

    [Flags] public enum NamedExtras { Aisle = 1, Table = 2, Both = 3 }

    public sealed record Place(int Row, int Number);

    public sealed record Swapped(int Number, int Row);

    public sealed record OneRenamed(long Line, Id<int> Number);

    public sealed record BothRenamed(int Line, int Chair);

    public sealed record Longer(int Row, int Number, int Floor = 0);

    public sealed record Pair<T>(int Show, T Seat);

    public readonly record struct Id<T>(T Value);

    public sealed record InHall(string Hall, (int Row, int Number) Seat);

    public sealed record SwappedInHall(string Hall, (int Number, int Row) Seat);

    public sealed record Wrapped((int Row, int Number) Seat);

    public sealed record Code(string Value)
    {
        public string Value { get; } = Value.Length == 8 ? Value.ToUpperInvariant() : throw new FormatException();
    }

    public sealed record Night(int Seat, DateOnly Day) : IFormattable
    {
        public string ToString(string? format, IFormatProvider? formatProvider) => string.Create(formatProvider, $"{Seat}-{Day:yyyyMMdd}");
    }

    public sealed record ShortNight(int Seat, DateOnly Day) : IFormattable
    {
        public string ToString(string? format, IFormatProvider? formatProvider) => string.Create(formatProvider, $"{Seat}-{Day:yyMMdd}");
    }

    public sealed record ZoneFirst<TZone>(TZone Zone, int Seat) : IFormattable
    {
        public string ToString(string? format, IFormatProvider? formatProvider) => string.Create(formatProvider, $"{Zone}-{Seat}");
    }

    public sealed record ZoneLast(Zone Zone, int Seat) : IFormattable
    {
        public string ToString(string? format, IFormatProvider? formatProvider) => string.Create(formatProvider, $"{Seat}-{Zone}");
    }

    public sealed record Upper(string Value)
    {
        public string Value { get; } = Value.ToUpperInvariant();
    }

    public sealed record UpperByAccessor
    {
        public string Value { get; init => field = value.ToUpperInvariant(); } = "";
    }

    public sealed record UpperByFactory
    {
        [JsonConstructor]
        private UpperByFactory(string value) => Value = value.ToUpperInvariant();

        public string Value { get; }

        public static UpperByFactory Of(string value) => new(value);
    }

    public sealed record Nested((string Hall, (int Row, int Number) Place) Seat);

    public sealed record SwappedNested((string Hall, (int Number, int Row) Place) Seat);

    public readonly record struct Dashed(Guid Value) : IFormattable
    {
        public string ToString(string? format, IFormatProvider? formatProvider) => Value.ToString("D", CultureInfo.InvariantCulture);
    }

    public readonly record struct Compact(Guid Value) : IFormattable
    {
        public string ToString(string? format, IFormatProvider? formatProvider) => Value.ToString("N", CultureInfo.InvariantCulture);
    }

    [EventType("seat.sold")] public sealed record Sold;

    public sealed record Seat
    {
        public static Seat Create(Sold e) => new();
    }

    public sealed record Sell<T>(T Seat);

    public sealed record Give<T>(T Seat);

    public static class Selling<T>
    {
        public static Decision Handle(Sell<T> c, Seat? seat) => seat is null ? Decision.Emit(new Sold()) : Decision.Reject("taken");
    }

    public static class Giving<T>
    {
        public static Decision Handle(Give<T> c, Seat? seat) => Decision.Emit(new Sold());
    }

    public static class Royal
    {
        public static Decision Handle(Give<int> c, [FixedKey("royal")] Seat? box) => Decision.Emit(new Sold());
    }

    public static class Imperial
    {
        public static Decision Handle(Give<int> c, [FixedKey("imperial")] Seat? box) => Decision.Emit(new Sold());
    }

    public static class RowFirst
    {
        public sealed record Hold((int Row, int Number) Seat);

        public static Decision Handle(Hold c, Seat? seat) => Decision.Emit(new Sold());
    }

    public static class NumberFirst
    {
        public sealed record Hold((int Number, int Row) Seat);

        public static Decision Handle(Hold c, Seat? seat) => Decision.Emit(new Sold());
    }

    [EventType("seat.held"), Tag("hold", nameof(Row), nameof(Number))] public sealed record Held(int Row, int Number);

    [EventType("seat.held"), Tag("hold", nameof(Number), nameof(Row))] public sealed record HeldSwapped(int Row, int Number);

    [EventType("seat.held"), Tag("option", nameof(Row), nameof(Number))] public sealed record HeldAsOption(int Row, int Number);

    [Aggregate("hold")]
    public sealed record Hold<TEvent>
    {
        public static Hold<TEvent> Create(TEvent e) => new();
    }

    public sealed record Option
    {
        public static Option Create(HeldAsOption e) => new();
    }

    [EventType("seat.named")] public sealed record Named<T>([DataSubject] T Buyer, [PersonalData] string? Name);

    [EventType("seat.named")] public sealed record NamedGuest([DataSubject("guest")] Place Buyer, [PersonalData] string? Name);

    [EventType("ticket.issued")] public sealed record Issued<T>(T Seat);

    [Aggregate("ticket")]
    public sealed record Ticket<T>([property: Unique] T Seat)
    {
        public static Ticket<T> Create(Issued<T> e) => new(e.Seat);
    }

    public sealed record Issue<T>(int Ticket, T Seat);

    public static class Issuing<T>
    {
        public static Decision Handle(Issue<T> c, Ticket<T>? ticket) => Decision.Emit(new Issued<T>(c.Seat));
    }
}
