using System.Text;
using static Daybook.Core.Tests.Names.Releases;

namespace Daybook.Core.Tests.Names;

/// <summary>A release no longer uses the name of a timer.</summary>
public sealed class RenamedTimerTests
{
    private readonly Releases _book = new();

    [Theory]
    [InlineData(typeof(Renamed))]
    [InlineData(typeof(RenamedInHelper))]
    [InlineData(typeof(Dropped))]
    public async Task Dropped_name_with_a_pending_timer_is_refused(Type next)
    {
        await RunAsync(Of(typeof(First)), new Hold("a"), new Hold("b"), new Buy("b"));
        await _book.RefuseThenAcceptAsync(() => Of(next), "no longer use the timer name 'expiry'", "'seat/a' has such a timer");
    }

    [Fact]
    public async Task Timer_that_a_truncation_has_carried_counts()
    {
        await RunAsync(Of(typeof(First)), new Hold("a"));
        await TruncateAsync(Of(typeof(First)));
        await _book.RefuseAsync(Of(typeof(Renamed)), "'seat/a' has such a timer");
    }

    [Fact]
    public async Task Rename_without_pending_timers_is_admitted_once_the_old_release_has_stopped()
    {
        await using (await Of(typeof(First)).OpenAsync())
            await _book.RefuseAsync(Of(typeof(Renamed)), "the running release still uses that name");
        await RunAsync(Of(typeof(First)), new Hold("a"), new Buy("a"));
        await RunAsync(Of(typeof(Renamed)));
    }

    [Theory]
    [InlineData(typeof(CancellingBoth))]
    [InlineData(typeof(KeptInHelper))]
    public async Task Release_that_still_uses_the_name_is_admitted(Type next)
    {
        await RunAsync(Of(typeof(First)), new Hold("a"));
        await RunAsync(Of(next));
        await _book.RefuseAsync(Of(typeof(Dropped)), "'expiry'");
    }

    [Fact]
    public async Task Timer_that_nothing_cancels_can_be_removed_but_not_renamed()
    {
        await RunAsync(Of(typeof(OnlySetting)), new Hold("a"));
        await _book.RefuseAsync(Of(typeof(Renamed)), "'expiry'");
        await RunAsync(Of(typeof(Dropped)));
    }

    [Fact]
    public async Task Handler_that_sets_the_new_name_without_cancelling_the_old_one_is_refused()
    {
        await RunAsync(Of(typeof(First)), new Hold("a"));
        await _book.RefuseThenAcceptAsync(
            () => Of(typeof(NotReplacing)), "The handler of 'Hold'", "without cancelling the old name 'expiry'");
    }

    [Fact]
    public async Task Cancellation_that_a_later_release_drops_from_one_handler_is_refused()
    {
        await RunAsync(Of(typeof(First)), new Hold("a"));
        await RunAsync(Of(typeof(CancellingBoth)));
        await _book.RefuseAsync(Of(typeof(NotReplacing)), "without cancelling the old name 'expiry'");
    }

    [Theory]
    [InlineData(typeof(Renamed))]
    [InlineData(typeof(NotReplacing))]
    public async Task Rename_together_with_the_upgrade_of_daybook_is_refused(Type next)
    {
        await RunAsync(Of(typeof(First)), new Hold("a"));
        await _book.ForgetNamesAsync();
        await _book.RefuseThenAcceptAsync(() => Of(next), "'expiry'", "'seat/a' has such a timer");
    }

    [Theory]
    [InlineData(typeof(WithAnotherTimer), false)]
    [InlineData(typeof(WithAnotherTimer), true)]
    [InlineData(typeof(Computing), true)]
    [InlineData(typeof(Dropped), true)]
    public async Task Name_that_was_not_replaced_is_admitted(Type next, bool isOfEarlierDaybook)
    {
        await RunAsync(Of(typeof(First)), new Hold("a"));
        if (isOfEarlierDaybook)
            await _book.ForgetNamesAsync();
        Assert.DoesNotContain("timer name", await RunAsync(Of(next)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Rollback_starts_and_fails_only_the_commands_that_would_leave_a_timer_pending()
    {
        await RunAsync(Of(typeof(First)));
        await RunAsync(Of(typeof(Renamed)), new Hold("a"));
        var log = await RunAsync(Of(typeof(First)), new Hold("b"), new Buy("b"));

        var error = await Assert.ThrowsAsync<DaybookException>(() => RunAsync(Of(typeof(First)), new Buy("a")));

        Assert.Contains("no longer use the timer name 'deadline'", log, StringComparison.Ordinal);
        Assert.Equal(ErrorCode.Unavailable, error.Code);
        Assert.Contains("'seat/a' has the timer 'deadline'", error.Message, StringComparison.Ordinal);
        await RunAsync(Accepting(Of(typeof(First)), error.Message), new Buy("a"));
    }

    [Fact]
    public async Task Book_without_the_record_adopts_the_names_of_its_first_start()
    {
        await RunAsync(Of(typeof(First)), new Hold("a"));
        await _book.ForgetNamesAsync();
        await RunAsync(Of(typeof(First)));
        await _book.RefuseAsync(Of(typeof(Renamed)), "'expiry'");
    }

    [Fact]
    public async Task Record_keeps_its_bytes_and_is_not_written_again()
    {
        await RunAsync(Of(typeof(First)));
        var record = (await _book.Records.ReadAsync("features/names"))!;
        await RunAsync(Of(typeof(First)));

        Assert.Equal(
            """{"format":1,"admitted":["6c699af7dd8c","a0d2c82a78a4","b2ee6715d149","f8a2e0e70838"],"groups":{"timers/seat":["expiry"]}}""",
            Encoding.UTF8.GetString(record.Value.Span));
        Assert.Equal(record.Version, (await _book.Records.ReadAsync(record.Key))!.Version);
    }

    [Theory]
    [InlineData("[]", ErrorCode.Corrupted)]
    [InlineData("""{"format":1,"admitted":[],"groups":{"timers/seat":[null]}}""", ErrorCode.Corrupted)]
    [InlineData("""{"format":2}""", ErrorCode.NewerFormat)]
    public async Task Unreadable_record_fails_the_start(string json, ErrorCode code)
    {
        await RunAsync(Of(typeof(First)));
        await _book.ForgetNamesAsync();
        await _book.Records.CreateAsync("features/names", Encoding.UTF8.GetBytes(json));
        Assert.Equal(code, (await Assert.ThrowsAsync<DaybookException>(() => RunAsync(Of(typeof(First))))).Code);
    }

    private static Decision Holding(Hold c, CommandContext context, string name) =>
        Decision.Emit(new Touched()).Schedule(new Buy(c.Seat), context.Time.AddDays(30), name);

    private DaybookBuilder Of(Type handlers) => _book.Builder().AddHandlers(handlers).AddTimers();

    [EventType("names.touched")]
    internal sealed record Touched;

    internal sealed record Hold(string Seat);

    internal sealed record Buy(string Seat);

    internal sealed record Seat
    {
        public static Seat Create(Touched e) => new();

        public Seat Apply(Touched e) => this;
    }

    internal static class First
    {
        public static Decision Handle(Hold c, Seat? seat, CommandContext context) =>
            Decision.Emit(new Touched()).Schedule(new Buy(c.Seat), context.Time.AddDays(30), "expiry");

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Touched()).Cancel("expiry");
    }

    internal static class Renamed
    {
        public static Decision Handle(Hold c, Seat? seat, CommandContext context) =>
            seat is null ? Holding(c, context, "deadline") : Decision.Reject("expiry");

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Touched()).Cancel("deadline");
    }

    internal static class RenamedInHelper
    {
        public static string Name { get; } = "deadline";

        public static Decision Handle(Hold c, Seat? seat, CommandContext context) => Holding(c, context, Name);

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Touched()).And(new CancelledCommand(Name));
    }

    internal static class KeptInHelper
    {
        public static Decision Handle(Hold c, Seat? seat, CommandContext context) => Holding(c, context, seat is null ? "expiry" : "again");

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Touched());
    }

    internal static class CancellingBoth
    {
        private static readonly string[] s_names = ["expiry", "deadline"];

        public static Decision Handle(Hold c, Seat? seat, CommandContext context) => Holding(c, context, "deadline").Cancel("expiry");

        public static Decision Handle(Buy c, Seat seat) => s_names.Aggregate(Decision.Emit(new Touched()), (all, name) => all.Cancel(name));
    }

    internal static class NotReplacing
    {
        public static Decision Handle(Hold c, Seat? seat, CommandContext context) => Holding(c, context, "deadline");

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Touched()).Cancel("deadline").Cancel("expiry");
    }

    internal static class WithAnotherTimer
    {
        public static Decision Handle(Hold c, Seat? seat, CommandContext context) =>
            Decision.Emit(new Touched()).Schedule(new Hold(c.Seat), context.Time.AddDays(30), "renewal");

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Touched()).Cancel("expiry");
    }

    internal static class Computing
    {
        public static Decision Handle(Hold c, Seat? seat, CommandContext context) =>
            Holding(c, context, seat is null ? c.Seat : "again");

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Touched());
    }

    internal static class OnlySetting
    {
        public static Decision Handle(Hold c, Seat? seat, CommandContext context) => Holding(c, context, "expiry");

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Touched());
    }

    internal static class Dropped
    {
        public static Decision Handle(Hold c, Seat? seat) => Decision.Emit(new Touched());

        public static Decision Handle(Buy c, Seat seat) => Decision.Emit(new Touched());
    }
}
