namespace Daybook.Core.Tests.Mistakes;

[EventType("mistakes.opened")]
public sealed record Opened;

[EventType("mistakes.paid")]
public sealed record Paid(int Amount);

public sealed record Open(string Account);

public sealed record Pay(string Account, int Amount);

public sealed record Account(int Spent)
{
    public static Account Create(Opened e) => new(0);

    public Account Apply(Paid e) => new(Spent + e.Amount);
}

/// <summary>Handlers for any state.</summary>
internal static class HandlersOf<TState>
    where TState : class
{
    public static Decision Handle(Open c, TState? account) => Decision.Emit(new Opened());

    public static Decision Handle(Pay c, TState account) => Decision.Emit(new Paid(c.Amount));
}

internal static class Mistaken
{
    public static DaybookBuilder With(params Type[] handlers) =>
        handlers.Aggregate(new DaybookBuilder().UseMemory(), (builder, each) => builder.AddHandlers(each));

    public static DaybookBuilder WithState(Type state) => With(typeof(HandlersOf<>).MakeGenericType(state));

    /// <summary>Asserts that a book does not start, with an error that has all of some texts.</summary>
    public static string AssertRefused(this DaybookBuilder builder, params string[] texts)
    {
        var refused = Assert.Throws<DaybookException>(() => builder.Start());
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.All(texts, text => Assert.Contains(text, refused.Message, StringComparison.Ordinal));
        return refused.Message;
    }

    public static void AssertAccepted(this DaybookBuilder builder) => Assert.Empty(builder.BuildModel().Warnings.Texts);
}
