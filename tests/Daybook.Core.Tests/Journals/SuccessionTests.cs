using Daybook.Core.Log;
using Daybook.Memory;

namespace Daybook.Core.Tests.Journals;

/// <summary>An owner finds its journal sealed, and decides whether the book continues.</summary>
public sealed class SuccessionTests
{
    [Fact]
    public async Task F5_owner_whose_lease_has_expired_does_not_fail_the_succession_of_the_next_holder()
    {
        var (from, to, next) = (new MemoryCoordinator(), new MemoryCoordinator(), Guid.NewGuid());
        await BookIdentity.EstablishAsync(from, new Random(1), default);
        var mark = await to.CreateAsync(BookKeys.Id, "unfinished"u8.ToArray());
        BookSuccession? succession = null;
        var paused = new InterruptedCoordinator(from)
        {
            BeforeRead = async () =>
            {
                from.Expire("succession");
                succession = await BookSuccession.PrepareAsync(from, default);
            },
        };

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await BookSuccession.SettleAsync(paused, default));

        Assert.Equal(ErrorCode.NotOwner, refused.Code);
        await using (succession)
            await succession!.RunAsync(to, next, mark.Version);
        Assert.Equal(next, await BookIdentity.EstablishAsync(to, new Random(1), default));
    }
}
