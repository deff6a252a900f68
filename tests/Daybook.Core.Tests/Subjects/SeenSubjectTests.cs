using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Remote;
using Daybook.Servers;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Subjects;

/// <summary>An outcome is erased with everybody whose data its handler could see, whatever it has made of that data.</summary>
public sealed class SeenSubjectTests
{
    private static readonly StreamId s_rider = StreamId.For("rider", "0");

    private readonly LogLines _log = new();

    [Theory, InlineData("张三"), InlineData("Ann Smith")]
    public async Task Changed_text_and_dictionary_keys_are_erased_but_numbers_and_keys_of_aggregates_stay(string name)
    {
        await using var book = await OpenAsync();
        var boarded = await book.Send(new Board("bus", name));
        var (called, listed) = (await book.Send(new CallOut("other", "bus")), await book.Send(new ListSeats("bus")));
        await book.PersonalData.ForgetAsync(StreamId.For("rider", "unseen"), new RemovalOptions { Force = true });
        Assert.Equal($"{name[0]}.", await ResultAsync(book, called));
        Assert.Equal(new Dictionary<string, int> { [name] = 1 }, await ResultAsync(book, listed));

        await book.PersonalData.ForgetAsync(s_rider);

        Assert.Equal((null, null), (await ResultAsync(book, called), await ResultAsync(book, listed)));
        Assert.Equal(new Ticket("bus", 1), await ResultAsync(book, boarded));
        Assert.Equal(".", await ResultAsync(book, await book.Send(new CallOut("other", "bus"))));
    }

    [Theory, InlineData(0), InlineData(1)]
    public async Task State_that_has_crossed_processes_keeps_its_subjects(int coordinator)
    {
        var keys = new MemorySubjectKeyStore();
        await using var books = await TwoProcesses.StartAsync(typeof(Handlers), typeof(Handlers), builder => builder.UseSubjectKeys(keys));
        var (near, far) = (TwoProcesses.KeyIn(coordinator, "coach"), TwoProcesses.KeyIn(1 - coordinator, "coach"));
        await books[0].Send(new Board(far, "Ann"));
        var (remote, local) = (await books[0].Send(new CallOut(near, far)), await books[0].Send(new ListSeats(far)));
        Assert.Equal("A.", await ResultAsync(books[0], remote));

        await books[0].PersonalData.ForgetAsync(s_rider);
        await books[1].PersonalData.ForgetAsync(s_rider); // a key store in memory does not tell other processes

        Assert.Equal((null, null), (await ResultAsync(books[0], remote), await ResultAsync(books[0], local)));
    }

    [Theory, InlineData(SeenSubjects.Most, "A."), InlineData(SeenSubjects.Most + 5, null)]
    public async Task Text_is_recorded_up_to_the_limit_of_subjects(int riders, string? recorded)
    {
        await using var book = await OpenAsync();
        await Task.WhenAll(Enumerable.Range(0, riders).Select(async rider => await book.Send(new Board("bus", "Ann", rider))));

        var called = Assert.IsType<Outcome.Accepted>(await book.Send(new CallOut("other", "bus")));

        Assert.Equal("A.", called.Result);
        Assert.Equal(recorded, await ResultAsync(book, called));
        Assert.Single(_log.Lines, line => line.Contains("more than 500 subjects", StringComparison.Ordinal));
    }

    [Theory, InlineData("Rider/0"), InlineData("riders/0"), InlineData("0"), InlineData("coach/bus")]
    public async Task Name_that_cannot_have_personal_data_is_not_forgotten(string subject)
    {
        await using var book = await OpenAsync();
        await book.Send(new Board("bus", "Ann"));

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.PersonalData.ForgetAsync(new(subject)));

        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.EndsWith("The book has: 'rider'.", refused.Message, StringComparison.Ordinal);
        Assert.Single(await book.StoredEventsAsync().ToListAsync());
    }

    [Theory, InlineData("张三", "客户张三无效", "客户***无效"), InlineData("Li", "Li is over the limit", "*** is over the limit")]
    public void Short_value_is_hidden_in_an_error(string value, string error, string expected) =>
        Assert.Equal(expected, JsonTexts.Redact(error, JsonTexts.In(JsonTexts.Quote(value))));

    private static async Task<object?> ResultAsync(Book book, Outcome sent) =>
        Assert.IsType<Outcome.Accepted>(await book.OutcomeOfAsync(sent.CommandId)).Result;

    private ValueTask<Book> OpenAsync() => new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers)).OpenAsync(logging: _log);

    [EventType("subjects.boarded")]
    public sealed record Boarded([DataSubject] int Rider, [PersonalData] string? Name);

    [EventType("subjects.called-out")]
    public sealed record CalledOut;

    public sealed record Coach(string? Last, int Calls)
    {
        public static Coach Create(Boarded e) => new(e.Name, 0);

        public Coach Apply(Boarded e) => this with { Last = e.Name };

        public Coach Apply(CalledOut e) => this with { Calls = Calls + 1 };
    }

    public sealed record Board(string Coach, [PersonalData] string? Name, int Rider = 0);

    public sealed record CallOut(string From, string To);

    public sealed record ListSeats(string Coach);

    public sealed record Ticket(string Coach, int Seats);

    public static class Handlers
    {
        public static Decision<Ticket> Handle(Board c, Coach? coach) =>
            Decision.Emit(new Boarded(c.Rider, c.Name)).Return(new Ticket(c.Coach, 1));

        public static Decision<string> Handle(CallOut c, Coach? from, Coach to) =>
            Decision.On(c.To).Emit(new CalledOut()).Return($"{to.Last?[0]}.");

        public static Decision<Dictionary<string, int>> Handle(ListSeats c, Coach coach) =>
            Decision.Nothing.Return(new Dictionary<string, int> { [coach.Last ?? ""] = 1 });
    }
}
