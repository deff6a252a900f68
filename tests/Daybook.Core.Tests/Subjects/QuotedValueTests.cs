using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Subjects;

/// <summary>Outcomes that quote the marked members of a prepared value or of their own result.</summary>
public sealed class QuotedValueTests
{
    [Fact]
    public async Task Quote_from_a_prepared_value_is_erased_with_the_subject_that_it_names()
    {
        await using var book = await Builder().OpenAsync();
        var id = Books.NewId();
        await book.SendAsync(new Screen("ann", IsBarred: true), id);
        Assert.Equal("Eve Smith is barred", Assert.IsType<Outcome.Rejected>(await book.OutcomeOfAsync(id)).Detail);

        await book.PersonalData.ForgetAsync(StreamId.For("friend", "eve"));

        Assert.Null(Assert.IsType<Outcome.Rejected>(await book.OutcomeOfAsync(id)).Detail);
    }

    [Fact]
    public async Task Result_that_repeats_its_marked_member_in_another_is_erased()
    {
        await using var book = await Builder().OpenAsync();
        var id = Books.NewId();
        await book.Send(new Screen("ann", IsBarred: false));
        await book.SendAsync(new Greet("ann"), id);
        Assert.Equal(new Greeting("Eve Smith", "Dear Eve Smith"), Assert.IsType<Outcome.Accepted>(await book.OutcomeOfAsync(id)).Result);

        await book.PersonalData.ForgetAsync(StreamId.For("visitor", "ann"));

        Assert.Null(Assert.IsType<Outcome.Accepted>(await book.OutcomeOfAsync(id)).Result);
    }

    private static DaybookBuilder Builder() => new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers)).AddPreparation<Profiles>();

    [EventType("subjects.screened")]
    public sealed record Screened([PersonalData] string? Name);

    public sealed record Visitor(string? Name)
    {
        public static Visitor Create(Screened e) => new(e.Name);
    }

    public sealed record Screen(string Visitor, bool IsBarred);

    public sealed record Greet(string Visitor);

    public sealed record Profile([DataSubject] string Friend, [PersonalData] string? FullName);

    public sealed record Greeting([PersonalData] string? Name, string Text);

    public sealed class Profiles : IPrepare<Screen, Profile>
    {
        public ValueTask<Profile> PrepareAsync(Screen command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            new(new Profile("eve", "Eve Smith"));
    }

    public static class Handlers
    {
        public static Decision Handle(Screen c, Visitor? visitor, [Prepared] Profile profile) =>
            c.IsBarred ? Decision.Reject("barred", $"{profile.FullName} is barred") : Decision.Emit(new Screened(profile.FullName));

        public static Decision<Greeting> Handle(Greet c, Visitor visitor) =>
            Decision.Nothing.Return(new Greeting(visitor.Name, $"Dear {visitor.Name}"));
    }
}
