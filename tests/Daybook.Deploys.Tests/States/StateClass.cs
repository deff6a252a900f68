namespace Daybook.Deploys.Tests.States;

/// <summary>How a class is created and folded.</summary>
public enum FoldStyle
{
    /// <summary>A parameterless constructor, and <c>void Apply</c>.</summary>
    Blank,

    /// <summary>A constructor that takes the first event, beside a private one.</summary>
    Constructed,

    /// <summary><c>Create</c>, and an <c>Apply</c> that changes and returns its object.</summary>
    Returning,

    /// <summary><c>Create</c>, and a static <c>Apply</c> that changes and returns its argument.</summary>
    Static,
}

/// <summary>The application of a <see cref="StateClass"/>. Each handler returns the text of the states that it was given.</summary>
public interface IStateApplication
{
    /// <summary>Registers the handlers.</summary>
    void Register(DaybookBuilder book);

    /// <summary>A command with one event for each number. If it is rejected, the text is the rejection's detail.</summary>
    object Change(string key, int[] numbers, bool isRejected);

    /// <summary>A command with one event for each of two aggregates.</summary>
    object ChangeBoth(string first, string second, int number);

    /// <summary>The text of the plain fold: one object, to which each event is applied.</summary>
    string Fold(IEnumerable<int> numbers);

    /// <summary>The text of a state that was read, which it then changes.</summary>
    ValueTask<string> ReadAsync(Testing.Clusters.SimulatedCluster cluster, string key);
}

/// <summary>The source of a state class, its handlers and its plain fold.</summary>
/// <param name="Style">How it is folded.</param>
/// <param name="Parts">Its own parts.</param>
/// <param name="Inherited">The parts of its base class.</param>
internal sealed record StateClass(FoldStyle Style, StatePart[] Parts, StatePart[] Inherited)
{
    /// <summary>Whether it is registered by a generated model, instead of by reflection.</summary>
    public bool HasModel { get; init; }

    private string Folds => Style switch
    {
        FoldStyle.Blank => """
            public Thing() : this(true) { }
            public void Apply(Began e) => Step(e.Number);
            public void Apply(Stepped e) => Step(e.Number);
            """,
        FoldStyle.Constructed => """
            private Thing() : this(true) { }
            public Thing(Began e) : this(true) => Step(e.Number);
            public void Apply(Stepped e) => Step(e.Number);
            """,
        FoldStyle.Returning => """
            public Thing() : this(true) { }
            public static Thing Create(Began e) => new Thing().Apply(new Stepped(e.Number));
            public Thing Apply(Stepped e) { Step(e.Number); return this; }
            """,
        _ => """
            public Thing() : this(true) { }
            public static Thing Create(Began e) { var thing = new Thing(); thing.Step(e.Number); return thing; }
            public static Thing Apply(Stepped e, Thing thing) { thing.Step(e.Number); return thing; }
            """,
    };

    private string Model => !HasModel ? "" : """
        [BookModel, JsonSerializable(typeof(Thing)), JsonSerializable(typeof(Began)), JsonSerializable(typeof(Stepped))]
        [JsonSerializable(typeof(Change)), JsonSerializable(typeof(ChangeBoth)), JsonSerializable(typeof(string))]
        public sealed partial class Model : JsonSerializerContext;
        """;

    public string Source => $$"""

        using static Things.Texts;
        namespace Things;

        [EventType("began")] public sealed record Began(int Number);
        [EventType("stepped")] public sealed record Stepped(int Number);
        public sealed record Change(string Thing, int[] Numbers, bool IsRejected);
        public sealed record ChangeBoth(string First, string Second, int Number);
        {{string.Join('\n', Parts.Concat(Inherited).Select(part => part.Types))}}
        {{Model}}

        public abstract class Base
        {
            protected Base() { {{Each(Inherited, part => part.Setup)}} }
            {{Each(Inherited, part => part.Members)}}
            protected void StepBase(int n) { {{Each(Inherited, part => part.Step)}} }
            protected string TextOfBase() => J(new object?[] { {{Each(Inherited, part => $"{part.Text},")}} });
        }

        public sealed class Thing : Base
        {
            private Thing(bool isNew) { {{Each(Parts, part => part.Setup)}} }
            {{Folds}}
            {{Each(Parts, part => part.Members)}}
            internal static Thing Empty() => new(true);
            internal void Step(int n) { StepBase(n); {{Each(Parts, part => part.Step)}} }
            internal string Text() => TextOfBase() + J(new object?[] { {{Each(Parts, part => $"{part.Text},")}} });
        }

        public static class Handlers
        {
            public static Decision<string> Handle(Change c, Thing? thing)
            {
                var seen = Spoil(thing);
                if (c.IsRejected)
                    return Decision.Reject("asked-for", seen);
                var decision = Decision.Emit(EventFor(thing, c.Numbers[0]));
                return c.Numbers.Skip(1).Aggregate(decision, (all, n) => all.And(new Stepped(n))).Return(seen);
            }

            public static Decision<string> Handle(ChangeBoth c, Thing? first, Thing? second) => Decision
                .On(c.First).Emit(EventFor(first, c.Number)).On(c.Second).Emit(EventFor(second, c.Number))
                .Return(Spoil(first) + Spoil(second));

            private static object EventFor(Thing? thing, int n) => thing is null ? new Began(n) : new Stepped(n);
        }

        internal static class Texts
        {
            public static string J<T>(IEnumerable<T> items) => $"[{string.Join('|', items)}]";

            public static string Spoil(Thing? thing)
            {
                var text = thing?.Text() ?? "none";
                thing?.Step(2);
                return text;
            }
        }

        public sealed class Application : Daybook.Deploys.Tests.States.IStateApplication
        {
            public void Register(DaybookBuilder book) => book.{{(HasModel ? "AddModel<Model>()" : "AddHandlers(typeof(Handlers))")}};
            public object Change(string key, int[] numbers, bool isRejected) => new Change(key, numbers, isRejected);
            public object ChangeBoth(string first, string second, int number) => new ChangeBoth(first, second, number);

            public string Fold(IEnumerable<int> numbers)
            {
                Thing? thing = null;
                foreach (var n in numbers)
                    (thing ??= Thing.Empty()).Step(n);
                return Spoil(thing);
            }

            public async System.Threading.Tasks.ValueTask<string> ReadAsync(
                Daybook.Testing.Clusters.SimulatedCluster cluster, string key) => Spoil((await cluster.ReadAsync<Thing>(key)).State);
        }
        """;

    public override string ToString() => $"{Style}{(HasModel ? ", generated model" : "")}: " +
        string.Join(", ", Parts.Select(part => part.Name).Concat(Inherited.Select(part => $"inherited {part.Name}")));

    private static string Each(StatePart[] parts, Func<StatePart, string> code) => string.Join(' ', parts.Select(code));
}
