using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Reactions;
using static Daybook.Core.Tests.Mistakes.Mistaken;

namespace Daybook.Core.Tests.Mistakes;

[SuppressMessage("Style", "IDE0051", Justification = "Methods that nothing calls are what is tested.")]
[SuppressMessage("Performance", "CA1822", Justification = "The form of the methods is what is tested.")]
public sealed class UncalledCodeTests
{
    [Theory]
    [InlineData(typeof(Misspelled), "Aply(Paid)")]
    [InlineData(typeof(Renamed), "When(Paid)")]
    [InlineData(typeof(WithFallback), "apply(Paid)")]
    [InlineData(typeof(RenamedWithFallback), "When(Paid)")]
    [InlineData(typeof(WithFactory), "Craete(Paid)")]
    public void Fold_under_another_name_fails_the_start_even_if_another_state_takes_its_event(Type state, string method) =>
        WithState(state).AddAggregate<Account>().AssertRefused(method, "never called");

    [Theory, InlineData(typeof(WithHelpers)), InlineData(typeof(Dynamic)), InlineData(typeof(Reflecting)), InlineData(typeof(Switching))]
    public void State_may_have_helpers_that_take_events(Type state) => WithState(state).AssertAccepted();

    [Fact]
    public async Task Event_that_its_aggregate_has_no_method_for_fails_the_command()
    {
        await using var book = await WithState(typeof(Forgetful)).AddAggregate<Account>().OpenAsync();
        await book.Send(new Open("a"));

        var failed = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Pay("a", 1)));

        Assert.Equal(ErrorCode.HandlerFailed, failed.Code);
        Assert.Contains("no Create or Apply method", failed.Message, StringComparison.Ordinal);
        Assert.Equal(1, (await book.ReadAsync<Forgetful>("a")).Version.Value);
    }

    [Fact]
    public void Found_event_that_no_state_takes_fails_the_start() =>
        Finding().AssertRefused("No state takes", "PaidOnce", "upcast");

    [Fact]
    public void Event_needs_no_state_if_it_is_upcast_or_added_by_itself()
    {
        Finding().AddUpcast<PaidOnce, Paid>(_ => new(1)).AssertAccepted();
        Finding().AddEvent<PaidOnce>().AssertAccepted();
    }

    [Theory]
    [InlineData(typeof(PrivateValidation), "PrivateValidation.Validate is never called")]
    [InlineData(typeof(MisspelledValidation), "MisspelledValidation.Valdiate is never called")]
    [InlineData(typeof(Closing), "ClosingRules.Validate is never called")]
    [InlineData(typeof(Freezing), "Freeze.Validate is never called")]
    [InlineData(typeof(Unmarked), "[DaybookHandler]")]
    [InlineData(typeof(OnInstance), "instance method")]
    [InlineData(typeof(Internal), "not public")]
    [InlineData(typeof(EventsLater), "asynchronous")]
    public void Validation_or_handler_that_would_be_skipped_fails_the_start(Type handlers, string text) =>
        With(handlers).AssertRefused(text);

    [Fact]
    public void Helpers_that_handlers_call_are_accepted() => With(typeof(Calling), typeof(Renaming)).AssertAccepted();

    [Fact]
    public void Marked_handler_whose_command_has_another_fails_the_start_in_either_order()
    {
        With(typeof(Marked), typeof(HandlersOf<Account>)).AssertRefused("Two handlers", "Marked.Handle");
        With(typeof(HandlersOf<Account>), typeof(Marked)).AssertRefused("Two handlers", "Marked.Handle");
    }

    [Fact]
    public void All_mistakes_come_in_one_error() => With(typeof(PrivateValidation), typeof(Internal)).AddAggregate<Misspelled>()
        .AddAggregate<MarkAndKeyTests.Shop>().AddAggregate<StaticDefaultTests.Direct>()
        .AssertRefused("mistakes:", "Validate", "not public", "Aply", "[Unique]", "Limits.Default");

    [Fact]
    public void Reaction_or_behavior_that_no_code_registers_fails_the_start_unless_it_is_excluded()
    {
        var message = Scanning().AssertRefused("AddReaction<Forgotten>()", "AddBehavior<Unused>()");
        Assert.DoesNotContain("<Optional>", message, StringComparison.Ordinal);

        message = Scanning().Exclude<Forgotten>().AssertRefused("AddBehavior<Unused>()");
        Assert.DoesNotContain("<Forgotten>", message, StringComparison.Ordinal);
    }

    private static DaybookBuilder Finding() => WithState(typeof(Account)).Register(model => model.AddEvent(typeof(PaidOnce)))
        .Register(model => model.FoundEvents.Add(typeof(PaidOnce)));

    private static DaybookBuilder Scanning(bool withOptional = false)
    {
        var builder = WithState(typeof(Account)).Register(model => model.Unregistered.Scanned.Add(typeof(Forgotten).Assembly));
        return withOptional ? builder.AddReaction<Optional>() : builder;
    }

    [EventType("mistakes.paid-once")]
    public sealed record PaidOnce;

    public sealed record Forgetful
    {
        public static Forgetful Create(Opened e) => new();
    }

    public sealed record Misspelled
    {
        public static Misspelled Create(Opened e) => new();

        public Misspelled Aply(Paid e) => new();
    }

    public sealed class Renamed
    {
        public int Spent { get; set; }

        public static Renamed Create(Opened e) => new();

        private void When(Paid e) => Spent += e.Amount;
    }

    internal sealed record WithFallback
    {
        public static WithFallback Create(Opened e) => new();

        public WithFallback Apply(object e) => this;

        [SuppressMessage("Style", "IDE1006", Justification = "The name is the mistake.")]
        public WithFallback apply(Paid e) => new();
    }

    public sealed record WithFactory
    {
        public static WithFactory Create(Opened e) => new();

        public static WithFactory Craete(Paid e) => new();
    }

    public sealed record WithHelpers(int Spent)
    {
        public static WithHelpers Create(Opened e) => new WithHelpers(0).Begin(e);

        public WithHelpers Apply(Paid e) => new(Spent + e.Amount);

        public bool Allows(PaidOnce e) => Spent == 0;

        private WithHelpers Begin(Opened e) => this;
    }

    public sealed record Dynamic(int Spent)
    {
        public static Dynamic Create(Opened e) => new(0);

        public Dynamic Apply(object e) => ((dynamic)this).When((dynamic)e);

        public Dynamic When(Paid e) => new(Spent + e.Amount);
    }

    public sealed record RenamedWithFallback(int Spent, string Last)
    {
        public static RenamedWithFallback Create(Opened e) => new(0, "");

        public RenamedWithFallback Apply(object e) => this with { Last = e.GetType().Name };

        public RenamedWithFallback When(Paid e) => this with { Spent = Spent + e.Amount };
    }

    public sealed record Reflecting(int Spent)
    {
        public static Reflecting Create(Opened e) => new(0);

        public Reflecting Apply(object e) => Route(this, e);

        public Reflecting When(Paid e) => new(Spent + e.Amount);

        private static T Route<T>(T state, object e) => (T)typeof(T).GetMethods()
            .Single(method => method.GetParameters().FirstOrDefault()?.ParameterType == e.GetType()).Invoke(state, [e])!;
    }

    public sealed record Switching(int Spent)
    {
        public static Switching Create(Opened e) => new(0);

        public Switching Apply(object e) => e is Paid paid ? new(Spent + paid.Amount) : this;

        public Switching Preview(Paid e) => Apply(e);
    }

    public sealed record Close(string Account);

    public static class Closing
    {
        public static Decision Handle(Close c, Account account) => Decision.Nothing;
    }

    public static class ClosingRules
    {
        public static Decision Validate(Close c, Account account) => Decision.Reject("never");
    }

    public sealed record Freeze(string Account)
    {
        public Decision Validate() => Decision.Reject("never");
    }

    public static class Freezing
    {
        public static Decision Handle(Freeze c, Account account) => Decision.Nothing;
    }

    public sealed record Rename(string Account);

    public static class Renaming
    {
        public static Decision Handle(Rename c, Account account) => RenamingRules.Validate(c, account);
    }

    public static class RenamingRules
    {
        public static Decision Validate(Rename c, Account account) => Decision.Nothing;

        public static IEnumerable<string> Validate(Rename c) => [];
    }

    public static class PrivateValidation
    {
        public static Decision Handle(Open c, Account? account) => Decision.Emit(new Opened());

        private static Rejection Validate(Open c) => Decision.Reject("never");
    }

    public static class MisspelledValidation
    {
        public static Decision Handle(Open c, Account? account) => Decision.Emit(new Opened());

        public static Decision Valdiate(Open c) => Decision.Reject("never");
    }

    public sealed record Touch(string Account);

    public static class Unmarked
    {
        public static Decision Handle(Touch c, Account account) => Decision.Nothing;

        public static Paid Handle(Pay c, Account account) => new(c.Amount);
    }

    public sealed class OnInstance
    {
        public static Decision Handle(Touch c, Account account) => Decision.Nothing;

        public Decision Handle(Pay c, Account account) => Decision.Nothing;
    }

    public static class Internal
    {
        public static Decision Handle(Touch c, Account account) => Decision.Nothing;

        internal static Decision Handle(Pay c, Account account) => Decision.Nothing;
    }

    public static class EventsLater
    {
        public static Decision Handle(Touch c, Account account) => Decision.Nothing;

        public static Task<Paid> HandleAsync(Pay c, Account account) => Task.FromResult(new Paid(c.Amount));
    }

    [DaybookHandler]
    public static class Marked
    {
        public static Paid Handle(Pay c, Account account) => new(c.Amount);
    }

    public static class Calling
    {
        public static Decision Handle(Pay c, Account account) => Validate(c) ?? Handle(c.Amount, account);

        private static Rejection? Validate(Pay c) => c.Amount > 0 ? null : Decision.Reject("nothing");

        private static Decision Handle(int amount, Account account) => Decision.Emit(new Paid(amount));
    }

    public abstract class Idle : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => false;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }

    [Reaction("forgotten")]
    public sealed class Forgotten : Idle;

    [Reaction("optional")]
    public sealed class Optional : Idle;

    [Authorizes]
    public sealed class Unused : ICommandBehavior
    {
        public ValueTask<Outcome> HandleAsync(
            object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken) => next(options);
    }
}
