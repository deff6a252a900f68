using Daybook.Core.Tests.Engine;
using static Daybook.Core.Tests.Mistakes.Mistaken;

namespace Daybook.Core.Tests.Mistakes;

public sealed class ChangedCopyTests
{
    public enum Act { ChangeOnly, ChangeOther, ChangeLookedUp, ChangeAndEmit, ChangeAndReject, Read }

    [Theory]
    [InlineData(Act.ChangeOnly, "purse/a")]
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

    private static async Task<Book> OpenAsync()
    {
        var book = await With(typeof(HandlersOf<Purse>), typeof(Moves)).OpenAsync();
        foreach (var key in new[] { "a", "b", "c" })
            await book.Send(new Open(key));
        return book;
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
                Act.ChangeAndReject => Decision.Reject("no"),
                _ => Decision.On(c.From).Emit(new Paid(1)),
            };
        }
    }
}
