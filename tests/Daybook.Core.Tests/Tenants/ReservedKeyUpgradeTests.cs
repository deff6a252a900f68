using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Tenants;

/// <summary>What a book has derived from keys with an allowed prefix, before the prefix was allowed or before a truncation.</summary>
public sealed class ReservedKeyUpgradeTests
{
    private const string Old = "@tenant:old/";

    private static readonly Join s_ann = new("ann", "ann@example.org", "red");

    private bool _isAllowed;

    [Fact]
    public void Unique_values_are_backfilled_when_a_prefix_is_allowed() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book.ForTenant("old"), s_ann);
        await AllowAsync(club);

        var taken = await club.Book.SendAsync(s_ann with { Member = "eve" }, club.NewId());

        Assert.Equal("email-taken", Assert.IsType<Outcome.Rejected>(taken).Reason);
    }, Configure);

    [Fact]
    public void Timer_of_a_tenant_whose_prefix_is_allowed_later_does_not_leave_its_scope() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann with { Email = "other@example.org" });
        await club.AcceptAsync(club.Book.ForTenant("old"), s_ann, new Promise("ann", 100, InSeconds: 60));

        await AllowAsync(club);

        Assert.Equal([0], await ClubBook.PointsAsync("ann", club.Book));
        Assert.Contains(club.Book.Projections.Status, status => status.State == ProjectionState.Parked);
    }, Configure);

    [Fact]
    public async Task Timer_that_a_truncation_has_carried_fires_outside_a_scope()
    {
        var keys = new MemorySubjectKeyStore();
        var stored = new ReleasedBook(builder => builder.AddHandlers(typeof(ClubHandlers)).UseSubjectKeys(keys).AddTimers()
            .AllowReservedKeys(Old).Configure(options => options.Partitions = 1));
        await using (var first = await stored.OpenAsync())
        {
            await first.Send(s_ann with { Member = Old + "ann" });
            await first.Send(new Promise(Old + "ann", 100, InSeconds: 86_400));
            await ReleasedBook.TruncateAsync(first);
        }

        await using var book = await stored.Builder().OpenAsync(time: new NextWeek());
        await book.IdleAsync();
        Assert.True((await book.ReadAsync<Member>(Old + "ann")).State!.Points > 0, "the timer has fired");

        Assert.Equal([100], await ClubBook.PointsAsync(Old + "ann", book));
    }

    private void Configure(DaybookBuilder book)
    {
        if (_isAllowed)
            book.AllowReservedKeys(Old);
    }

    private async Task AllowAsync(ClubBook club)
    {
        _isAllowed = true;
        await club.ReopenAsync();
        await club.PassAsync(120);
    }

    private sealed class NextWeek : TimeProvider
    {
        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddDays(7);
    }
}
