using System.Text.Json;

namespace Daybook.Plugins.Tests;

/// <summary>A plugin whose fold uses many features of the language, for tests that change one piece of its text.</summary>
internal static class Loyalty
{
    public const string Code = """
        using System.Collections.Generic;
        using System.Linq;
        using System.Text.Json;
        using System.Text.Json.Serialization;
        namespace Plugin;
        public sealed class Entry : IPlugin
        {
            public void Register(IPluginBuilder book) => book.AddHandlersFrom<Entry>()
                .AddUpcast<Came, Visited>(old => new Visited(old.Times * 31)) /*upcasts*/;
        }
        /*types*/
        public interface IBonus { int Bonus { get; } }
        public interface ISpecial;
        [EventType("came")] public sealed record Came(int Times /*members*/);
        [EventType("visited")] public sealed record Visited(int Times, int Weight = 41)
        {
            public int Extra { get; init; } = 42;
            public int Capped { get; init => field = Math.Min(value, 43); }
            [JsonConverter(typeof(Cents))] public int Paid { get; init; }
        }
        [EventType("praised")] public sealed record Praised : IBonus /*bases*/ { public int Bonus => 44; }
        [EventType("noted", ChangesState = false)] public sealed record Noted(int Unread = 91);
        public sealed record Visit(string Card);
        public sealed record Peek(string Card);
        public static class Handlers
        {
            public static Decision Handle(Visit c, Card? card) => Decision.Emit(new Visited(1));
            public static Decision<long> Handle(Peek c, Card card) => Decision.Emit(new Noted(92)).Return(card.Points);
        }
        /*marks*/ public sealed record Card(long Points)
        {
            /*state*/
            public int Tier { get; init; } = 11;
            public static Card Create(Visited e) => new(0);
            public Card Apply(Visited e) => this with { Points = Points + 1000 + 0 * Rules.All(e) };
            public Card Apply(IBonus e) => new(Points + e.Bonus + (e is ISpecial ? 1 : 0));
        }
        public static class Rules
        {
            /*rules*/
            private const decimal Fee = 12.5m;
            private static readonly int s_other = 93;
            private static readonly int s_rate = 13;
            private static readonly int[] s_steps = [14, 15, 16, 17];
            private static readonly Policy s_policy = new Generous();
            public static int Other => s_other;
            public static long All(Visited e)
            {
                int Local(int x) => x + e.Times + 18;
                var sum = Local(e.Weight + e.Extra + e.Capped + e.Paid) + Numbers().Sum(n => n * 19) + Twice<int>(1) + Table.Size;
                sum += s_rate + s_steps[1] + s_policy.Rate() + "twenty".Length + (int)(Fee * 2) + (int)(sum * 0.21);
                sum += new[] { new Rank(1), new Rank(2) }.Max()!.Value;
                try { return checked(sum + 22_000_000_000); }
                catch (OverflowException) { return sum > 23 ? 0 : 1; }
            }
            private static IEnumerable<int> Numbers() { yield return 24; }
            private static int Twice<T>(T value) => new Box<T>(value).Size * 25;
        }
        public static class Table { public static readonly int Size; static Table() { Size = 26; } }
        public sealed class Box<T>(T value) { public int Size => value is null ? 0 : 27; }
        public abstract class Policy { public abstract int Rate(); }
        public sealed class Generous : Policy { public override int Rate() => 28; }
        public sealed record Rank(int Value) : IComparable<Rank> { public int CompareTo(Rank? other) => Value % 29 - other!.Value; }
        public sealed class Cents : JsonConverter<int>
        {
            public override int Read(ref Utf8JsonReader reader, Type type, JsonSerializerOptions options) => reader.GetInt32() % 45;
            public override void Write(Utf8JsonWriter writer, int value, JsonSerializerOptions options) => writer.WriteNumberValue(value);
        }
        """;

    /// <summary>The code with one piece replaced.</summary>
    public static string With(string piece, string replacement, string code = Code)
    {
        Assert.Equal(2, code.Split(piece).Length);
        return code.Replace(piece, replacement, StringComparison.Ordinal);
    }

    public static ValueTask<Outcome> SendAsync(this IDaybook book, string command) =>
        book.SendAsync(command, JsonSerializer.SerializeToUtf8Bytes(new { card = "ann" }), new CommandId(Guid.NewGuid()));
}
