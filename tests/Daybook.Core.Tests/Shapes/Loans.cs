using System.Diagnostics.CodeAnalysis;
using System.Text.Json.Serialization;

namespace Daybook.Core.Tests.Shapes;

// One application in several releases. A release is the choice of the type arguments.

public enum Verdict { Approved, Declined }

public enum Appended { Approved, Declined, Pending }

public enum Inserted { Pending, Approved, Declined }

public sealed record Terms(decimal Fee, Verdict Verdict);

public sealed record Renamed(decimal Amount, Verdict Verdict);

public sealed record NameKept([property: JsonPropertyName("fee")] decimal Amount, Verdict Verdict);

public sealed record Removed(Verdict Verdict);

public sealed record Readded(Verdict Verdict, decimal? Amount);

public sealed record Grown(decimal Fee, Appended Verdict, string? Note = null);

public sealed record Priced(decimal Fee, Verdict Verdict, string Currency);

public sealed record Shifted(decimal Fee, Inserted Verdict);

[EventType("loan.agreed")]
public sealed record Agreed<T>(T Terms);

[EventType("loan.noted")]
public sealed record Noted(string Text);

[Aggregate("loan")]
public sealed record Loan<T>(T Terms)
{
    [SuppressMessage("Design", "CA1000", Justification = "The convention for states.")]
    public static Loan<T> Create(Agreed<T> e) => new(e.Terms);
}

public sealed record Diary(string Text)
{
    public static Diary Create(Noted e) => new(e.Text);

    public Diary Apply(Noted e) => this with { Text = e.Text };
}

public sealed record Agree<T>(string Loan, T Terms);

public sealed record Note(string Diary);

public sealed record Plan(string Diary, object Command);

internal static class LoanHandlers<T>
{
    public static Decision Handle(Agree<T> c, Loan<T>? loan) => Decision.Emit(new Agreed<T>(c.Terms));
}

internal static class PlanHandlers
{
    public static Decision Handle(Plan c, Diary? diary, CommandContext context) =>
        Decision.Emit(new Noted("planned")).Schedule(c.Command, context.Time.AddDays(30), "fee");
}

internal static class First
{
    public static Decision Handle(Charge c, Diary? diary) => Decision.Emit(new Noted($"{c.Terms}"));

    public sealed record Charge(string Diary, Terms Terms);
}

internal static class Moved
{
    public static Decision Handle(Charge c, Diary? diary) => Decision.Emit(new Noted($"{c.Terms}"));

    public sealed record Charge(string Diary, Grown Terms);
}

internal static class Reordered
{
    public static Decision Handle(Charge c, Diary? diary) => Decision.Emit(new Noted($"{c.Terms}"));

    public sealed record Charge(string Diary, Shifted Terms);
}

internal static class Respelled
{
    public static Decision Handle(Charge c, Diary? diary) => Decision.Emit(new Noted($"{c.Terms}"));

    public sealed record Charge(string Diary, Renamed Terms);
}
