using Daybook.BookKeeper.Digests;
using Daybook.BookKeeper.Quorums;
using Daybook.BookKeeper.Recovering;
using Daybook.BookKeeper.Tests.Fakes;
using Daybook.BookKeeper.Wire;

namespace Daybook.BookKeeper.Tests.Writing;

/// <summary>Acknowledgements that span two racks. In each map, letter N is the rack of bookie bN.</summary>
public sealed class RackAckTests
{
    private static readonly EntryId s_first = new(0);

    [Theory]
    [InlineData("AAB", "", "complete 0")]
    [InlineData("A?B", "", "complete 0")]
    [InlineData("ABB", "complete 0", "")]
    public void Entry_is_acknowledged_once_two_racks_have_it(string map, string afterTwo, string afterThree)
    {
        var writer = new SteppedWriter(racks: Racks(map));
        writer.Append();
        Assert.Equal((afterTwo, afterThree), (writer.Answer("b0 b1", 0), writer.Answer("b2", 0)));
    }

    [Fact]
    public void Replacement_counts_for_its_own_rack()
    {
        var writer = new SteppedWriter(racks: Racks("AABB"));
        writer.Append();
        writer.Break("b1", 0);
        writer.Offer((1, "b3"));
        writer.Written();
        Assert.Equal(("", "complete 0"), (writer.Answer("b2 b3", 0), writer.Answer("b0", 0)));
    }

    [Fact]
    public void Writer_fails_when_only_one_rack_is_left()
    {
        var writer = new SteppedWriter(racks: Racks("AAB"));
        writer.Append();
        writer.Answer("b0 b1", 0);
        writer.Break("b2", 0);
        Assert.Equal(("read", "fail NotEnoughBookies"), (writer.Offer(), writer.SeeUnchanged()));
    }

    [Fact]
    public void Writer_fails_instead_of_waiting_when_the_map_has_changed_to_one_rack()
    {
        var writer = new SteppedWriter(racks: Racks("AAA"));
        writer.Append();
        Assert.Equal("fail NotEnoughBookies", writer.SeeUnchanged());
    }

    [Theory]
    [InlineData("AAB", true, true)]
    [InlineData("AAB", false, false)]
    [InlineData("ABC", false, true)]
    [InlineData("AAA", false, true)] // a ledger from before the policy
    public void Recovered_entry_spans_racks_if_its_ledger_does(string map, bool isLastUp, bool isRecovered)
    {
        var ledger = new SteppedWriter().Created.InRecovery();
        var adds = new RecoveryAdds(ledger, EntryId.None, new(DigestType.Crc32C, default), new ListedBookies { Racks = Racks(map) },
            _ => { });
        adds.Add(new OpenedEntry(new EntryHeader(ledger.Ledger, s_first, EntryId.None, 1), new byte[1]));
        foreach (var (position, bookie) in ledger.Current.Bookies.Index())
            adds.Take(new AddAnswered(bookie, position, s_first, position < 2 || isLastUp ? BookieStatus.Ok : BookieStatus.IoError));
        Assert.Equal((isRecovered, isRecovered), (adds.Complete == s_first, adds.Failure is null));
    }

    private static RackQuorum Racks(string map) => new(2, bookie => map[bookie.Value[1] - '0'] is not '?' and var rack ? $"{rack}" : null);
}
