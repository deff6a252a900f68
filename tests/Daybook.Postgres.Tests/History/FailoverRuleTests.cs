using Daybook.Postgres.Store;

namespace Daybook.Postgres.Tests.History;

/// <summary>A session is written as a letter: <c>o</c> owns a partition and <c>w</c> waits. A capital has confirmed, and <c>U</c> is an
/// owner that has confirmed and kept its leases. <c>x</c> is an owner of release 0.2.0.</summary>
public sealed class FailoverRuleTests
{
    private static readonly ServerFacts s_same = new() { Lineage = new(7, 1), Recorded = new(7, 1), Stamp = "a 1", RecordedStamp = "a 1" };
    private static readonly ServerFacts s_promoted = s_same with { Lineage = new(7, 2), Stamp = "a 2" };
    private static readonly ServerFacts s_hidden = new() { Stamp = "a 2", RecordedStamp = "a 1" };

    [Theory]
    [InlineData("O", nameof(Verdict.Confirmed))]
    [InlineData("OW", nameof(Verdict.Confirmed))]
    [InlineData("Uw", nameof(Verdict.Confirmed))]
    [InlineData("Ow", nameof(Verdict.Unconfirmed))] // the other process may have taken over
    [InlineData("oW", nameof(Verdict.Unconfirmed))]
    [InlineData("Uo", nameof(Verdict.Unconfirmed))]
    [InlineData("UOw", nameof(Verdict.Unconfirmed))]
    [InlineData("W", nameof(Verdict.MayHaveLost))]
    [InlineData("", nameof(Verdict.MayHaveLost))]
    public void Only_owners_confirm_a_promotion(string sessions, string expected) =>
        Assert.Equal(expected, FailoverRules.Judge(s_promoted, Of(sessions) with { WasRunning = true, HasWritten = true }).ToString());

    [Fact]
    public void Process_that_released_the_book_confirms_a_promotion() =>
        Assert.Equal(Verdict.Confirmed, FailoverRules.Judge(s_promoted, Of("W") with { HasAppended = true }));

    [Fact]
    public void Declaration_covers_a_promotion_but_no_restore()
    {
        var declared = Of("o") with { IsDeclaredSynchronous = true };
        Assert.Equal(Verdict.Confirmed, FailoverRules.Judge(s_promoted, declared));
        Assert.Equal(Verdict.Unconfirmed, FailoverRules.Judge(s_same with { Stamp = "b 1" }, declared));
        Assert.Equal(Verdict.MayHaveLost, FailoverRules.Judge(s_same with { Lineage = new(8, 1) }, declared));
    }

    [Theory]
    [InlineData("o", false, nameof(Verdict.Same))]
    [InlineData("oW", false, nameof(Verdict.Unconfirmed))]
    [InlineData("o", true, nameof(Verdict.Unconfirmed))]
    [InlineData("O", true, nameof(Verdict.Confirmed))]
    [InlineData("W", true, nameof(Verdict.Same))]
    public void Start_of_a_server_that_hides_its_timeline(string sessions, bool wasRunning, string expected) =>
        Assert.Equal(expected, FailoverRules.Judge(s_hidden, Of(sessions) with { WasRunning = wasRunning }).ToString());

    [Fact]
    public void Restart_on_the_same_timeline_needs_no_confirmation() =>
        Assert.Equal(Verdict.Same, FailoverRules.Judge(s_same with { Stamp = "a 2" }, Of("o") with { WasRunning = true }));

    [Fact]
    public void Former_primary_is_rejected() => Assert.Equal(Verdict.FormerPrimary, FailoverRules.Identify(s_same, s_promoted));

    [Fact]
    public void Recorded_loss_stops_every_process() =>
        Assert.Equal(Verdict.Lost, FailoverRules.Identify(s_same with { IsLost = true }, null));

    private static Evidence Of(string sessions) => new([.. sessions.Select(letter => new Testimony(
        $"{letter}", IsOwner: char.ToLowerInvariant(letter) != 'w', HasConfirmed: char.IsUpper(letter), IsUncontested: letter == 'U'))]);
}
