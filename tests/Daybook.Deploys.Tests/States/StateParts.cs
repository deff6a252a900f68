namespace Daybook.Deploys.Tests.States;

/// <summary>The parts that state classes are made of. <c>J</c> joins the items of a collection.</summary>
internal static class StateParts
{
    private static readonly StatePart[] s_members =
    [
        new("public setter", "public int Sum { get; set; }", "Sum += n;", "Sum"),
        new("private setter", "public long Own { get; private set; } = 5;", "Own = Own * 3 % 1001 + n;", "Own"),
        new("private field", "private int _hidden = 3;", "_hidden += n;", "_hidden"),
        new("public field", "public string Open = \"\";", "Open = $\"{Open.Length}{n}\";", "Open"),
        new("setter with code", "private int _level, _sets; public int Level { get => _level; set { _level = value; _sets++; } }",
            "Level = n;", "(Level, _sets)"),
        new("getter with a cache", "private int _base; private int? _square; public int Square => _square ??= _base * _base;",
            "_base += n; _square = null;", "Square"),
        new("value of the constructor", "public int Bonus { get; set; }", "Bonus -= n;", "Bonus") { Setup = "Bonus += 100;" },
        new("null that replaces a default", "public string? Note { get; set; } = \"new\";", "Note = n < 5 ? null : \"set\";", "Note"),
        new("not a number", "public double Ratio { get; set; }", "Ratio = n == 0 ? double.NaN : n == 1 ? -0.0 : 1.0 / n;", "Ratio"),
        new("half a character", "public string Cut { get; set; } = \"\";", "Cut = \"\\U0001F600\"[..(n % 3)];", "J(Cut.Select(c => +c))"),
        new("scale and kind", "public decimal Price { get; set; } public DateTime At { get; set; }",
            "Price = new(n * 10, 0, 0, false, (byte)(n % 3)); At = new(n, n < 5 ? DateTimeKind.Utc : default);", "(Price, At.Kind)"),
        new("tuple", "public (int Count, int Last) Pair { get; set; }", "Pair = (Pair.Count + 1, n);", "Pair") { IsRefused = true },
        new("struct with a list", "private Box _box = new() { Items = [] };", "_box.Items.Add(n); _box.Total += n;",
            "(J(_box.Items), _box.Total)") { Types = "public struct Box { public List<int> Items; public int Total; }" },
        new("object", "public object? Any { get; set; }", "Any = n < 3 ? n : n < 6 ? $\"{n}\" : new List<int> { n };", "Any?.GetType()"),
        new("ignored member", "[JsonIgnore] public int Unstored { get; set; }", "Unstored += n;", "Unstored"),
        new("text builder", "private readonly System.Text.StringBuilder _log = new();", "_log.Append(n);", "_log") { IsRefused = true },
        new("lambda", "private int _calls; [JsonIgnore] private readonly Action _call;", "_call();", "_calls")
        {
            Setup = "_call = () => _calls++;",
        },
    ];

    private static readonly StatePart[] s_collections =
    [
        new("list with a first item", "public List<int> Seeded { get; } = [7];", "if (!Seeded.Remove(n)) Seeded.Add(n);", "J(Seeded)"),
        new("private list", "private readonly List<int> _lines = []; public IReadOnlyList<int> Lines => _lines;", "_lines.Add(n);",
            "J(Lines)"),
        new("read-only view", "private readonly List<int> _viewed = []; public IReadOnlyList<int> View { get; }", "_viewed.Add(n);",
            "J(View)") { Setup = "View = _viewed.AsReadOnly();" },
        new("set behind an interface", "public ICollection<int> Roles { get; set; } = new HashSet<int>();",
            "if (n < 7) Roles.Add(n % 3); else Roles.Remove(n % 3);", "J(Roles.Order())"),
        new("dictionary", "public Dictionary<int, List<int>> Groups { get; set; } = [];",
            "if (n == 9) Groups.Remove(0); else (Groups[n % 3] = Groups.GetValueOrDefault(n % 3) ?? []).Add(n);",
            "J(Groups.OrderBy(g => g.Key).Select(g => J(g.Value)))"),
        new("stack", "public Stack<int> Undo { get; set; } = [];", "if (n < 8) Undo.Push(n); else Undo.TryPop(out _);", "J(Undo)")
        {
            IsRefused = true,
        },
        new("queue", "public Queue<int> Waiting { get; set; } = [];", "if (n < 8) Waiting.Enqueue(n); else Waiting.TryDequeue(out _);",
            "J(Waiting)"),
        new("linked list", "public LinkedList<int> Chain { get; set; } = [];", "Chain.AddFirst(n);", "J(Chain)"),
        new("arrays", "public int[][] Rows { get; set; } = [[0], [0, 0]];", "Rows[n % 2][0] += n;", "J(Rows.Select(J))"),
        new("grid", "private readonly int[,] _grid = new int[2, 2];", "_grid[n % 2, n / 5] += n;", "J(_grid.Cast<int>())")
        {
            IsRefused = true,
        },
        new("immutable list of mutable items", "public System.Collections.Immutable.ImmutableList<Tally> Tallies { get; set; } = [];",
            "Tallies = Tallies.Add(new()); Tallies[0].Count += n;", "J(Tallies.Select(t => t.Count))")
        {
            Types = "public sealed class Tally { public int Count { get; set; } }",
        },
        new("class derived from a list", "public Page Page { get; set; } = [];", "Page.Add(n); Page.Total += n;", "(J(Page), Page.Total)")
        {
            Types = "public sealed class Page : List<int> { public int Total { get; set; } }",
            IsRefused = true,
        },
        new("set that ignores case", "public HashSet<string> Names { get; set; } = new(StringComparer.OrdinalIgnoreCase);",
            "Names.Add(n % 2 == 0 ? $\"a{n / 4}\" : $\"A{n / 4}\");", "(J(Names), Names.Contains(\"A0\"))"),
        new("dictionary that ignores case", "private readonly Dictionary<string, int> _codes = new(StringComparer.OrdinalIgnoreCase);",
            "_codes[n < 5 ? \"x\" : \"X\"] = n;", "J(_codes)"),
        new("set in reverse order", "public SortedSet<int> Best { get; set; } = new(Comparer<int>.Create((a, b) => b - a));",
            "Best.Add(n);", "J(Best)"),
    ];

    private static readonly StatePart[] s_references =
    [
        new("derived class", "public Pet Pet { get; set; } = new();", "Pet = n < 5 ? new Pet() : new Dog { Tricks = n };", "Pet.Say()")
        {
            Types = "public class Pet { public virtual string Say() => \"pet\"; } " +
                "public sealed class Dog : Pet { public int Tricks { get; set; } public override string Say() => $\"dog {Tricks}\"; }",
            IsRefused = true,
        },
        new("declared derived classes", "public List<Shape> Shapes { get; set; } = [];", "Shapes.Add(n < 5 ? new Dot() : new Ring(n));",
            "J(Shapes)")
        {
            Types = "[JsonDerivedType(typeof(Dot), 1), JsonDerivedType(typeof(Ring), 2)] public abstract record Shape; " +
                "public sealed record Dot : Shape; public sealed record Ring(int Size) : Shape;",
        },
        new("smart enum", "public Phase Phase { get; private set; } = Phase.On;",
            "if (n > 5) Phase = Phase == Phase.On ? Phase.Off : Phase.On;", "(Phase == Phase.On, Phase == Phase.Off)")
        {
            Types = "public sealed class Phase { public static readonly Phase On = new(\"on\"), Off = new(\"off\"); " +
                "[JsonConstructor] private Phase(string name) => Name = name; public string Name { get; } }",
        },
        new("static instance of another class", "public Status Status { get; set; } = Statuses.Open;",
            "Status = n < 4 ? Statuses.Open : n < 8 ? Statuses.Closed : new() { Name = \"open\" };",
            "(Status.Name, Status == Statuses.Open, Status == Statuses.Closed)")
        {
            Types = "public sealed class Status { public string Name { get; set; } = \"\"; } public static class Statuses { " +
                "public static readonly Status Open = new() { Name = \"open\" }, Closed = new() { Name = \"closed\" }; }",
        },
        new("cycle", "public Tree Root { get; set; } = new();",
            "Root.Children.Add(new() { Parent = Root }); Root.Children[0].Parent!.Size += n;",
            "(Root.Size, Root.Children.Count(child => child.Parent == Root))")
        {
            Types = "public sealed class Tree { public int Size { get; set; } public Tree? Parent { get; set; } " +
                "public List<Tree> Children { get; set; } = []; }",
        },
        new("two references to one object", "public List<Slot> Slots { get; set; } = []; public Slot? Current { get; set; }",
            "if (n < 3) Slots.Add(Current = new()); else if (n == 9) Current = null; else if (Current != null) Current.Load += n;",
            "(J(Slots.Select(slot => slot.Load)), Slots.IndexOf(Current!))")
        {
            Types = "public sealed class Slot { public int Load { get; set; } }",
        },
        new("set that hashes by reference", "public HashSet<Seat> Taken { get; set; } = [];",
            "Taken.Add(new() { Row = n }); if (n > 6) Taken.Remove(Taken.MinBy(seat => seat.Row)!);",
            "(J(Taken.Select(seat => seat.Row).Order()), Taken.All(Taken.Contains))")
        {
            Types = "public sealed class Seat { public int Row { get; set; } }",
        },
    ];

    public static IReadOnlyList<StatePart> All { get; } = [.. s_members, .. s_collections, .. s_references];

    /// <summary>A seeded bug: its count belongs to one object, so any copy loses it.</summary>
    public static StatePart LostByCopies { get; } = new("data outside the object",
        "private static readonly System.Runtime.CompilerServices.ConditionalWeakTable<object, List<int>> s_outside = new();",
        "s_outside.GetOrCreateValue(this).Add(n);", "s_outside.GetOrCreateValue(this).Count");

    public static StatePart Named(string name) => All.Single(part => part.Name == name);
}
