#pragma warning disable CS1591 // the handlers explain the types
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Dashboard.Tests.Leaks;

/// <summary>Where a command puts the text of the source aggregate.</summary>
public enum Spot { Result, MarkedResult, NameInResult, Detail, Reason, Timer, FailingTimer, Event, Exception, Header }

/// <summary>Which of a command's two aggregates get an event.</summary>
[Flags]
public enum Touch { None = 0, Source = 1, Other = 2 }

public sealed record Step(Spot Spot, Touch Touch, bool SourceIsFirst);

/// <summary>It is redacted as a whole, and its kind is also a word that unrelated names and values have.</summary>
public sealed record Method(string Kind, string Number, string Reference);

public interface INoted
{
    Method Method { get; }
    string? Name { get; }
}

[EventType("marked.noted")]
public sealed record Noted(Method Method, decimal Fee)
{
    public string Summary => $"paid with {Method.Number}";
}

[EventType("marked.noted-at-desk")]
public sealed record NotedAtDesk([Tag] string Desk, Method Method, decimal Fee);

[EventType("marked.named")]
public sealed record Named([PersonalData] string? Name);

[EventType("marked.named-for")]
public sealed record NamedFor([DataSubject("patron")] string Who, [PersonalData] string? Name);

[EventType("marked.touched", ChangesState = false)]
public sealed record Touched(bool Fails);

[EventType("marked.copied", ChangesState = false)]
public sealed record Copied(string Text, decimal CreditCardFee, string Plan);

public sealed record Firm(Method Method) : INoted
{
    public string? Name => null;
    public string Shown => $"uses {Method.Number}";
    public static Firm Create(Noted e) => new(e.Method);
    public static Firm Create(NotedAtDesk e) => new(e.Method);
}

public sealed record Patron(Method Method, string? Name) : INoted
{
    public static Patron Create(Noted e) => new(e.Method, null);
    public static Patron Create(NotedAtDesk e) => new(e.Method, null);
    public Patron Apply(Named e) => this with { Name = e.Name };
    public Patron Apply(NamedFor e) => this with { Name = e.Name };
}

public sealed record Desk(string Last)
{
    public static Desk Create(NotedAtDesk e) => new($"saw {e.Method.Number}");
    public Desk Apply(NotedAtDesk e) => this with { Last = Create(e).Last };
}

public sealed record OpenFirm(string Firm, Method Method, string? Desk);

public sealed record OpenPatron(string Patron, Method Method, string? Desk, string? Who, [PersonalData] string? Name);

public sealed record ShowBoth(string Firm, string Patron);

public sealed record AskFirms(string First, string Second, Step Step);

public sealed record AskPatrons(string First, string Second, Step Step);

public sealed record AskFirmsForReceipt(string First, string Second, Step Step);

public sealed record AskPatronsForReceipt(string First, string Second, Step Step);

public sealed record RemindFirm(string Firm, string Text, decimal CreditCardFee, string Plan, bool Fails);

public sealed record RemindPatron(
    string Patron, string Text, [PersonalData] string? Secret, decimal CreditCardFee, string Plan, bool Fails);

public sealed record Slip(string Text, decimal CreditCardFee, string Plan, IReadOnlyDictionary<string, int> Counts);

public sealed record Receipt([PersonalData] string? Text, string Number, decimal CreditCardFee);

/// <summary>An application that copies the text of one aggregate to whichever place a command asks for.</summary>
public static class MarkedHandlers
{
    public const decimal Fee = 25;
    public const string Plan = "creditCardPlus";

    public static string Read(ShowBoth query, Firm? firm, IAggregates<Patron> patrons) => $"{firm} {patrons.Find(query.Patron)}";

    public static Decision Handle(OpenFirm c, Firm? firm) => Decision.Emit(Note(c.Method, c.Desk));

    public static Decision Handle(OpenPatron c, Patron? patron) =>
        Decision.Emit(Note(c.Method, c.Desk)).On(c.Patron).Emit(c.Who is null ? new Named(c.Name) : (object)new NamedFor(c.Who, c.Name));

    public static Decision<Slip> Handle(AskFirms c, Firm first, Firm second, CommandContext context) =>
        Ask(c.Step, (c.First, first), (c.Second, second), context);

    public static Decision<Slip> Handle(AskPatrons c, Patron first, Patron second, CommandContext context) =>
        Ask(c.Step, (c.First, first), (c.Second, second), context);

    public static Decision<Receipt> Handle(AskFirmsForReceipt c, Firm first, Firm second) =>
        AskForReceipt(c.Step, (c.First, first), (c.Second, second));

    public static Decision<Receipt> Handle(AskPatronsForReceipt c, Patron first, Patron second) =>
        AskForReceipt(c.Step, (c.First, first), (c.Second, second));

    public static Decision Handle(RemindFirm c, Firm firm) => Remind(c.Text, c.CreditCardFee, c.Plan, c.Fails);

    public static Decision Handle(RemindPatron c, Patron patron) => Remind($"{c.Text} {c.Secret}", c.CreditCardFee, c.Plan, c.Fails);

    private static object Note(Method method, string? desk) => desk is null ? new Noted(method, Fee) : new NotedAtDesk(desk, method, Fee);

    private static Decision Remind(string text, decimal fee, string plan, bool fails) =>
        fails ? throw new InvalidOperationException($"Nobody knows {text}.") : Decision.Emit(new Copied(text, fee, plan));

    private static Decision<Receipt> AskForReceipt(Step step, (string Key, INoted State) first, (string Key, INoted State) second)
    {
        var (source, other) = step.SourceIsFirst ? (first, second) : (second, first);
        return Touching(step, source.Key, other.Key).Return(new Receipt(Quote(source.State, other.State), source.State.Method.Number, Fee));
    }

    private static Decision<Slip> Ask(
        Step step, (string Key, INoted State) first, (string Key, INoted State) second, CommandContext context)
    {
        var (source, other) = step.SourceIsFirst ? (first, second) : (second, first);
        var (method, quote, isFailing) = (source.State.Method, Quote(source.State, other.State), step.Spot == Spot.FailingTimer);
        var text = $"card {method.Number}";
        object reminder = other.State is Patron ? new RemindPatron(other.Key, text, text, Fee, Plan, isFailing)
            : new RemindFirm(other.Key, text, Fee, Plan, isFailing);
        var (decision, slip) = (Touching(step, source.Key, other.Key), new Slip("", Fee, Plan, new Dictionary<string, int>()));
        return step.Spot switch
        {
            Spot.Detail => Decision.Reject("creditCard-refused", quote),
            Spot.Reason => Decision.Reject($"refused {text}"),
            Spot.Result => decision.Return(slip with { Text = quote }),
            Spot.NameInResult => decision.Return(slip with { Counts = new Dictionary<string, int> { [method.Reference] = 1 } }),
            Spot.Event => decision.On(other.Key).Emit(new Copied(text, Fee, Plan)).Return(slip),
            Spot.Exception => decision.On(other.Key).Emit(new Touched(Fails: true)).Return(slip),
            Spot.Header => decision.Return(slip),
            _ => decision.On(other.Key).Schedule(reminder, context.Time.AddDays(isFailing ? 0 : 30), $"{context.CommandId}").Return(slip),
        };
    }

    private static string Quote(INoted source, INoted other) => $"{other.Name} may not use {source.Method.Number} of {source.Name}";

    private static Decision Touching(Step step, string source, string other)
    {
        var decision = step.Touch.HasFlag(Touch.Source) ? Decision.On(source).Emit(new Touched(false)) : Decision.Nothing;
        return step.Touch.HasFlag(Touch.Other) ? decision.On(other).Emit(new Touched(false)) : decision;
    }
}

/// <summary>Gives up on an event of any aggregate, with an error that quotes the source aggregate.</summary>
[Reaction("audit")]
public sealed class MarkedAudit : IReaction
{
    public RetryPolicy Retry { get; } = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

    public bool Concerns(ProjectedEvent projected) => projected.Body is Touched { Fails: true };

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        var source = (INoted?)(await context.Book.ReadAsync<Firm>(Population.Source, cancellationToken: cancellationToken)).State
            ?? (await context.Book.ReadAsync<Patron>(Population.Source, cancellationToken: cancellationToken)).State!;
        throw new InvalidOperationException($"The card {source.Method.Number} is suspect.");
    }
}
