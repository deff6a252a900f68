namespace Daybook.Analyzers.Tests.Marks;

/// <summary>One way to declare a type <c>T#</c> whose member <c>Value</c> has a mark.</summary>
/// <param name="Name">For messages.</param>
/// <param name="Code">The code. <c>@M</c> is the mark, <c>@A</c> the type's attributes, <c>@B</c> more members, and <c>#</c> a number.
/// </param>
/// <param name="New">Creates an instance with the value <c>v</c>.</param>
internal sealed record Declaration(string Name, string Code, string New = "new T#(v)")
{
    private const string Initialized = "new T# { Value = v }";

    public static Declaration Abstract { get; } = new("abstract record",
        "public abstract record B#([@M] string? Value); @A public sealed record T#(string? Value) : B#(Value) { @B }");

    /// <summary>Those in which every mark of a member takes effect.</summary>
    public static Declaration[] Usable { get; } =
    [
        Abstract,
        new("record", "@A public sealed record T#([@M] string? Value) { @B }"),
        new("property target", "@A public sealed record T#([property: @M] string? Value) { @B }"),
        new("base record", "public record B#([@M] string? Value); @A public sealed record T#(string? Value) : B#(Value) { @B }"),
        new("derived record",
            "public abstract record B#(string? Value); @A public sealed record T#([@M] string? Value) : B#(Value) { @B }"),
        new("two levels", """
            public abstract record A#([@M] string? Value); public abstract record B#(string? Value) : A#(Value);
            @A public sealed record T#(string? Value) : B#(Value) { @B }
            """),
        new("generic base",
            "public abstract record B#<X>([@M] X Value); @A public sealed record T#(string? Value) : B#<string?>(Value) { @B }"),
        new("nested base", """
            public static class O# { public abstract record B([@M] string? Value); }
            @A public sealed record T#(string? Value) : O#.B(Value) { @B }
            """),
        new("struct", "@A public readonly record struct T#([@M] string? Value) { @B }"),
        new("class constructor",
            "@A public sealed class T# { public T#([@M] string? value) => Value = value; public string? Value { get; } @B }"),
        new("primary constructor", "@A public sealed class T#([@M] string? value) { public string? Value => value; @B }"),
        new("private constructor", """
            @A public sealed class T#
            {
                [JsonConstructor] private T#([@M] string? value) => Value = value;
                public string? Value { get; }
                public static T# Of(string? v) => new(v);
                @B
            }
            """, "T#.Of(v)"),
        new("base class",
            "public class B# { [@M] public string? Value { get; init; } } @A public sealed class T# : B# { @B }", Initialized),
        new("override", """
            public abstract class B# { [@M] public abstract string? Value { get; init; } }
            @A public sealed class T# : B# { public override string? Value { get; init; } @B }
            """, Initialized),
        new("hidden", """
            public class B# { [@M] public string? Value => null; }
            @A public sealed class T# : B# { public new string? Value { get; init; } @B }
            """, Initialized),
        new("interface", "public interface I# { [@M] string? Value { get; } } @A public sealed record T#(string? Value) : I# { @B }"),
    ];

    /// <summary>Those that store the value in another member, too or instead. Only personal data follows it there.</summary>
    public static Declaration[] Personal { get; } =
    [
        With("computed", """public string Text => $"<{Value}>";"""),
        With("computed by a helper", "public string Text => Shout(); private string Shout() => (Value ?? \"\").ToUpperInvariant();"),
        With("computed by ToString", "public string Text => ToString(); public override string ToString() => \"<\" + Value;"),
        With("computed sequence", "public IEnumerable<string?> All { get { yield return Value; } }"),
        With("computed by a lambda", "public string Text => string.Concat(new[] { 1 }.Select(i => Value + i));"),
        With("initializer", """public string? Text { get; init; } = string.Join(" ", "a", "b", Value);"""),
        With("initializer of a list", "public List<string?> All { get; init; } = [Value];"),
        With("builder",
            "public string Text { get { var b = new System.Text.StringBuilder(); b.Append(1).Append(Value); return $\"{b}\"; } }"),
        new("renamed for the base",
            "public abstract record B#([@M] string? Value); @A public sealed record T#(string? Mail) : B#(Mail) { @B }"),
        new("passed to the base",
            "public abstract record B#(string? Copy); @A public sealed record T#([@M] string? Value) : B#(Value) { @B }"),
        new("field", "@A public sealed class T#([@M] string? value) { [JsonInclude] public readonly string? Value = value; @B }"),
        new("internal property", "@A public sealed class T# { [JsonInclude, @M] internal string? Value { get; init; } @B }", Initialized),
        new("JSON name",
            "@A public sealed record T#([property: JsonPropertyName(\"x\")] [@M] string? Value) { public string? Y => Value; @B }"),
    ];

    /// <summary>Those in which no mark of an event or state takes effect.</summary>
    public static Declaration[] Unusable { get; } =
    [
        new("static", "@A public sealed record T#(string? Value) { [@M] public static string? Other => null; @B }"),
        new("method", "@A public sealed record T#(string? Value) { public bool Has([@M] string? value) => value == Value; @B }"),
        new("parameter without a member", "@A public sealed record T#(string? Value) { internal T#([@M] int x) : this(\"\") { } @B }"),
        new("polymorphic member", """
            [JsonDerivedType(typeof(D#), "d")] public abstract record B#([@M] string? Value);
                public sealed record D#(string? Value) : B#(Value);
            @A public sealed record T#(B# Part) { @B }
            """, "new T#(new D#(v))"),
        new("nullable struct member", "public readonly record struct P#([@M] string? Value); @A public sealed record T#(P#? Part) { @B }",
            "new T#(new P#(v))"),
    ];

    /// <summary>A derived type of a state. It is the only one that has the member.</summary>
    public static Declaration Variant { get; } = new("variant of a state", """
        @A [JsonDerivedType(typeof(D#), "d")] public abstract record T# { @B } public sealed record D#([@M] string? Value) : T#;
        """, "new D#(v)");

    /// <summary>Without the mark, neither the generator nor the book accepts it.</summary>
    public static Declaration Derived { get; } = new("computed by the constructor",
        "@A public sealed record T#(string? Value) { [@M] public int Digits { get; } = Value?.Count(char.IsDigit) ?? 0; @B }");

    public static Declaration OnType { get; } = new("type", "[@M] @A public sealed record T#(string? Value) { @B }");

    public static Declaration OnBase { get; } = new("base type",
        "[@M] public abstract record B#; @A public sealed record T#(string? Value) : B# { @B }");

    public static Declaration Unmarked { get; } = new("handler", "@A public sealed record T#(string? Value) { @B }");

    private static Declaration With(string name, string member) =>
        new(name, $"@A public sealed record T#([@M] string? Value) {{ {member} @B }}");
}
