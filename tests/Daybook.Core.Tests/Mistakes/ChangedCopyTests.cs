using Daybook.Core.Tests.Engine;
using static Daybook.Core.Tests.Mistakes.Mistaken;

namespace Daybook.Core.Tests.Mistakes;

public sealed class ChangedCopyTests
{
    public enum Act { ChangeOnly, ChangeOther, ChangeLookedUp, ChangeAndEmit, ChangeAndReject, ChangeAndSchedule, ChangeAndNote, Read }

    [Theory]
    [InlineData(Act.ChangeOnly, "purse/a")]
    [InlineData(Act.ChangeAndSchedule, "purse/a")]
    [InlineData(Act.ChangeAndNote, "purse/a")]
    [InlineData(Act.ChangeOther, "purse/b")]
    [InlineData(Act.ChangeLookedUp, "purse/c")]
    public async Task Change_to_a_state_that_gets_no_event_fails_the_command(Act act, string stream)
    {
        await using var book = await OpenAsync();

        var failed = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Move("a", "b", act)));

        Assert.Equal(ErrorCode.HandlerFailed, failed.Code);
        Assert.Contains($"'{stream}', but emits no event", failed.Message, StringComparison.Ordinal);
        Assert.Equal(0, (await book.ReadAsync<Purse>("a")).State!.Total);
    }

    [Theory]
    [InlineData(Act.ChangeAndEmit, typeof(Outcome.Accepted), 1)]
    [InlineData(Act.ChangeAndReject, typeof(Outcome.Rejected), 0)]
    [InlineData(Act.Read, typeof(Outcome.Accepted), 0)]
    public async Task Change_with_an_event_or_a_rejection_and_a_filled_cache_are_accepted(Act act, Type outcome, int total)
    {
        await using var book = await OpenAsync();

        Assert.IsType(outcome, await book.Send(new Move("a", "b", act)));

        Assert.Equal(total, (await book.ReadAsync<Purse>("a")).State!.Total);
    }

    [Theory]
    [InlineData(Use.Count, true)]
    [InlineData(Use.Count, false)]
    [InlineData(Use.Close, true)]
    [InlineData(Use.Close, false)]
    [InlineData(Use.AddNote, true)]
    [InlineData(Use.Spoil, true)]
    public async Task Change_fails_the_command_even_if_it_resembles_a_cache_or_cannot_be_serialized(Use use, bool isStorable)
    {
        await using var book = await OpenTankAsync(isStorable);

        var failed = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Inspect("a", use)));

        Assert.Contains("'tank/a', but emits no event", failed.Message, StringComparison.Ordinal);
    }

    [Theory, InlineData(true), InlineData(false)]
    public async Task Caches_that_methods_fill_are_no_change(bool isStorable)
    {
        await using var book = await OpenTankAsync(isStorable);

        Assert.IsType<Outcome.Accepted>(await book.Send(new Inspect("a", Use.Read)));
    }

    private static async Task<Book> OpenTankAsync(bool isStorable)
    {
        var book = await With(typeof(HandlersOf<Tank>), typeof(Inspections)).OpenAsync();
        await book.Send(new Open("a"));
        await book.Send(new Pay("a", isStorable ? 1 : 0));
        return book;
    }

    private static async Task<Book> OpenAsync()
    {
        var book = await With(typeof(HandlersOf<Purse>), typeof(Moves)).AddEvent<Noted>().AddTimers().OpenAsync();
        foreach (var key in new[] { "a", "b", "c" })
            await book.Send(new Open(key));
        return book;
    }

    [EventType("mistakes.noted", ChangesState = false)]
    public sealed record Noted;

    public enum Use { Read, Count, Close, AddNote, Spoil }

    public sealed record Inspect(string Tank, Use Use);

    public sealed class Gauge
    {
        private string? _text;

        public int Amount { get; set; }

        public string Text() => _text ??= $"{Amount} l";
    }

    public sealed class Tank
    {
        private int? _total;
        private int _count;
        private bool _isClosed;
        private List<string>? _notes;

        /// <summary>JSON cannot write the quotient of 0 and 0.</summary>
        public double Level { get; set; }

        public List<Gauge> Gauges { get; set; } = [];

        public static Tank Create(Opened e) => new();

        public void Apply(Paid e)
        {
            Gauges.Add(new() { Amount = e.Amount });
            Level = (double)e.Amount / e.Amount;
            _total = null;
        }

        public int Total() => _total ??= Gauges.Sum(gauge => gauge.Amount);

        public List<string> Notes() => _notes ??= [];

        public int Next() => ++_count;

        public bool TryClose() => !_isClosed && (_isClosed = true);
    }

    public static class Inspections
    {
        public static Decision Handle(Inspect c, Tank tank)
        {
            switch (c.Use)
            {
                case Use.Count: tank.Next(); break;
                case Use.Close: tank.TryClose(); break;
                case Use.AddNote: tank.Notes().Add("seen"); break;
                case Use.Spoil: tank.Level = double.NaN; break;
            }
            return tank.Total() > 5 || tank.Gauges[0].Text() is "" ? Decision.Reject("full") : Decision.Nothing;
        }
    }

    public sealed record Move(string From, string To, Act Act);

    public sealed class Purse
    {
        private int? _total;

        public List<int> Amounts { get; set; } = [];

        public int Total => _total ??= Amounts.Sum();

        public static Purse Create(Opened e) => new();

        public void Apply(Paid e)
        {
            Amounts.Add(e.Amount);
            _total = null;
        }
    }

    public static class Moves
    {
        public static Decision Handle(Move c, Purse from, Purse to, IAggregates<Purse> purses)
        {
            if (c.Act == Act.Read)
                return from.Total == to.Total ? Decision.Nothing : Decision.Reject("unequal");
            (c.Act switch { Act.ChangeOther => to, Act.ChangeLookedUp => purses.Get("c"), _ => from }).Amounts.Add(1);
            return c.Act switch
            {
                Act.ChangeOnly => Decision.Nothing,
                Act.ChangeAndSchedule => Decision.On(c.From).Schedule(new Pay(c.From, 1), DateTimeOffset.UnixEpoch.AddYears(200), "pay"),
                Act.ChangeAndNote => Decision.On(c.From).Emit(new Noted()),
                Act.ChangeAndReject => Decision.Reject("no"),
                _ => Decision.On(c.From).Emit(new Paid(1)),
            };
        }
    }
}
