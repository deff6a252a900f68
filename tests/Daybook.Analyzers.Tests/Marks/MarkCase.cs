using System.Globalization;
using System.Text;

namespace Daybook.Analyzers.Tests.Marks;

/// <summary>What <c>T#</c> is used as.</summary>
internal enum Use
{
    Event,
    State,
    Command,
    Result,
}

/// <summary>A small application in which one attribute stands in one place.</summary>
/// <param name="Attribute">The attribute's name.</param>
/// <param name="Mark">The attribute with its arguments.</param>
/// <param name="Declaration">Where it stands.</param>
/// <param name="Use">What the declared type is.</param>
/// <param name="IsEffective">True if it must take effect, and false if it must be reported.</param>
internal sealed record MarkCase(string Attribute, string Mark, Declaration Declaration, Use Use, bool IsEffective)
{
    private const string Secret = "secret";

    public int Number { get; init; }

    /// <summary>The parameters of the handler, where <c>@M</c> may stand too.</summary>
    public string Parameters { get; init; } = "C# c, S#? id";

    public string Code => $$"""
        namespace N#
        {
            {{Declaration.Code.Replace("@A", Attributes).Replace("@B", Members)}}
            {{(Use == Use.Event ? "" : "[EventType(\"e#\")] public sealed record E#(string? Value);")}}
            {{(Use == Use.State ? "" : $"[Aggregate(\"s#\")] {StateOf("S#")}")}}
            {{(Attribute == "Tag" && IsEffective ? $"[Aggregate(\"peer#\")] {StateOf("Peer#")}" : "")}}
            public sealed record C#(string Id, string Value);
            {{(Attribute == "Prepared" && IsEffective ? Preparation : "")}}
            public static class H#
            {
                {{Handler}}
                {{(Use == Use.Command ? "public static Decision Handle(T# c, [FixedKey(\"1\")] S#? state) => Decision.Nothing;" : "")}}
                internal static T# Make(string? v) => {{Declaration.New}};
            }
        }
        """.Replace("@M", Mark).Replace("#", Number.ToString(CultureInfo.InvariantCulture));

    private static string Preparation => """
        public sealed record P#(string Value);
        public sealed class Prepare# : IPrepare<C#, P#>
        {
            public ValueTask<P#> PrepareAsync(C# c, CommandId id, CommandOptions o, CancellationToken t) => new(new P#("prepared"));
        }
        """;

    private string Event => Use == Use.Event ? "T#" : "E#";

    private string Attributes => Declaration == Declaration.OnType && Attribute is "EventType" or "Aggregate" && IsEffective ? ""
        : Use == Use.Event ? "[EventType(\"e#\")]" : Use == Use.State ? "[Aggregate(\"s#\")]" : "";

    private string Members => Use == Use.State ? "public static T# Create(E# e) => H#.Make(e.Value);"
        : Attribute == "DataSubject" && IsEffective ? $"[PersonalData] public string? Name {{ get; init; }} = \"{Secret}\";" : "";

    private string Handler => Use switch
    {
        Use.State => "public static Decision Handle(C# c, T#? id) => Decision.Emit(new E#(c.Value));",
        Use.Result => "public static Decision<T#> Handle(C# c, S#? id) => Decision.Emit(new E#(\"\")).Return(Make(c.Value));",
        _ => $"public static Decision Handle({Parameters}) => id is not null ? Decision.Reject(id.Readable ? \"readable\" : \"erased\") " +
            $": Decision.Emit({(Use == Use.Event ? "Make" : "new E#")}({(Attribute == "Prepared" && IsEffective ? "p" : "c")}.Value));",
    };

    public override string ToString() => $"{Number}: [{Attribute}], {Declaration.Name}, {Use}, ({Parameters})";

    /// <summary>Uses the application, and looks for what the attribute promises.</summary>
    /// <returns>Null for an attribute whose effect lies outside a single book, and is tested with its feature.</returns>
    public async Task<bool?> HasEffectAsync(Book book)
    {
        var id = new CommandId(Guid.NewGuid());
        var first = Assert.IsType<Outcome.Accepted>(await SendAsync(book, "1", id));
        var stored = await StoredAsync(book, "s", "1");
        return Attribute switch
        {
            "PersonalData" when Use == Use.Result => HasSecret(Text(first)) && await ForgetAsync(book)
                && !HasSecret(Text(await SendAsync(book, "1", id))),
            "PersonalData" => !HasSecret(stored) && await SendAsync(book, "1") is Outcome.Rejected { Reason: "readable" }
                && await ForgetAsync(book) && await SendAsync(book, "1") is Outcome.Rejected { Reason: "erased" },
            "DataSubject" => stored.Contains($"\"person{Number}/{Secret}\"", StringComparison.Ordinal),
            "Tag" => HasSecret(await StoredAsync(book, "peer", Secret)),
            "Unique" => await SendAsync(book, "2") is Outcome.Rejected { Reason: "not-unique" },
            "EventType" => stored.StartsWith($"marked{Number} ", StringComparison.Ordinal),
            "Aggregate" => HasSecret(await StoredAsync(book, "marked", "1")),
            "KeyedBy" => HasSecret(await StoredAsync(book, "s", Secret)),
            "FixedKey" => HasSecret(await StoredAsync(book, "s", "fixed")),
            "Prepared" => stored.Contains("prepared", StringComparison.Ordinal),
            _ => null,
        };
    }

    private static bool HasSecret(string text) => text.Contains(Secret, StringComparison.OrdinalIgnoreCase);

    private static string Text(Outcome outcome) => ((Outcome.Accepted)outcome).Result is EventData data
        ? Encoding.UTF8.GetString(data.Data.Span) : System.Text.Json.JsonSerializer.Serialize(((Outcome.Accepted)outcome).Result);

    private string StateOf(string name) => $$"""
        public sealed record {{name}}(bool Readable)
        {
            public static {{name}} Create({{Event}} e) =>
                new(JsonSerializer.Serialize(e).Contains("{{Secret}}", StringComparison.OrdinalIgnoreCase));
        }
        """;

    private ValueTask<Outcome> SendAsync(Book book, string key, CommandId? id = null) => book.SendAsync(
        $"C{Number}", Encoding.UTF8.GetBytes($$"""{"id":"{{key}}","value":"{{Secret}}"}"""), id ?? new CommandId(Guid.NewGuid()));

    private async Task<bool> ForgetAsync(Book book) => await book.PersonalData.ForgetAsync(StreamId.For($"s{Number}", "1")) is not null;

    private async Task<string> StoredAsync(Book book, string category, string key) => string.Concat(await book.Streams
        .ReadAsync(StreamId.For($"{category}{Number}", key)).Select(e => $"{e.Type} {Encoding.UTF8.GetString(e.Data.Span)}").ToListAsync());
}
