using System.Diagnostics.CodeAnalysis;
using System.Text;
using System.Text.Json.Serialization;

namespace Daybook.Core.Tests.Subjects.Indirect;

public abstract record MemberEvent([PersonalData] string? Email);

[EventType("indirect.joined")]
public sealed record Joined(string? Email, string Plan) : MemberEvent(Email)
{
    public string Greeting { get; init; } = $"Dear {Email}";

    public string Label { get; init; } = $"-{Plan}-";

    public string Shout => Plan.ToUpperInvariant();
}

/// <summary>Stores what 0.3.0 stores of <see cref="Named"/>.</summary>
[EventType("indirect.named")]
public sealed record Unnamed([PersonalData] string? Name)
{
    public string? Greeting { get; init; }
}

[EventType("indirect.named")]
public sealed record Named([PersonalData] string? Name)
{
    public string? Greeting { get; init; } = $"Dear {Name}";
}

[EventType("indirect.met")]
public sealed record Met(
    [DataSubject] string Host, [DataSubject] string Guest, [PersonalData(Subject = "Host")] string? HostName,
    [PersonalData(Subject = "Guest")] string? GuestName)
{
    public string Both => $"{HostName} and {GuestName}";
}

[EventType("indirect.treated")]
public sealed record Treated([PersonalData] string? Illness, decimal Fee, int Days) : IJsonOnSerializing
{
    public decimal Fee { get; } = Positive(Fee, Illness);

    public int Nights => Days > 0 ? Days - 1 : 0;

    public string Ward => Illness == "flu" ? "isolation" : "general";

    public string Written
    {
        get
        {
            var text = new StringBuilder();
            Write(text);
            return text.ToString();
        }
    }

    public IReadOnlyList<string?> Listed
    {
        get
        {
            List<string?> items = [];
            Fill(items, Illness);
            return items;
        }
    }

    public string? Search { get; set; }

    void IJsonOnSerializing.OnSerializing() => Search = Illness;

    private static decimal Positive(decimal fee, string? cause) => fee > 0 ? fee : throw new ArgumentException($"{cause} needs a fee.");

    private static void Fill(List<string?> items, string? item) => items.Add(item);

    private void Write(StringBuilder text) => text.Append(Illness);
}

public abstract record WithEmail([PersonalData] string Email);

[EventType("indirect.required")]
public sealed record Required(string Email) : WithEmail(Email);

public abstract record WithPlace([Tag] string Nowhere);

[EventType("indirect.lost")]
public sealed record Lost(string Nowhere) : WithPlace(Nowhere);

public abstract record WithFriend([Tag("member")] string Friend);

[EventType("indirect.befriended")]
public sealed record Befriended(string Friend) : WithFriend(Friend);

/// <summary>Stores what 0.3.0 stores of <see cref="Addressed"/>.</summary>
[EventType("indirect.addressed")]
public sealed record Unaddressed(string Person, [PersonalData] string? Name);

public abstract record WithPerson([DataSubject] string Person);

[EventType("indirect.addressed")]
public sealed record Addressed(string Person, [PersonalData] string? Name) : WithPerson(Person);

public sealed record Record<TEvent>(string Member, TEvent Event);

/// <summary>Keeps its event outside of JSON, since a state must have no mark inside.</summary>
[Aggregate("member"), SuppressMessage("Design", "CA1000", Justification = "A state for each event type.")]
public sealed record Member<TEvent>(string Json)
{
    internal TEvent Last => System.Text.Json.JsonSerializer.Deserialize<TEvent>(Json)!;

    public static Member<TEvent> Create(TEvent e) => new(System.Text.Json.JsonSerializer.Serialize(e));

    [SuppressMessage("Performance", "CA1822", Justification = "Apply is an instance method.")]
    public Member<TEvent> Apply(TEvent e) => Create(e);
}

[SuppressMessage("Design", "CA1000", Justification = "A handler for each event type.")]
public static class Recording<TEvent>
    where TEvent : notnull
{
    public static Decision Handle(Record<TEvent> c, Member<TEvent>? member) => Decision.Emit(c.Event);
}

[EventType("indirect.listed")]
public sealed record Enlisted(string Email);

public sealed record Enlist(string Party, string Email);

public abstract record Contactable([Unique] string Email);

public sealed record Party(string Email) : Contactable(Email)
{
    public static Party Create(Enlisted e) => new(e.Email);

    public Party Apply(Enlisted e) => this with { Email = e.Email };
}

public static class Listing
{
    public static Decision Handle(Enlist c, Party? party) => Decision.Emit(new Enlisted(c.Email));
}
