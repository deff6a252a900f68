using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Scheduling;

namespace Daybook.Tiering.Offloading;

/// <summary>
/// The prefix of all objects of a book. An object at its top shows that this is the under-store where the others are: a disk that is not
/// mounted, or another bucket, must not take the only copy of anything.
/// </summary>
internal sealed class UnderStoreRoot(ICoordinator coordinator, IUnderStore under, Scheduler scheduler)
{
    private const string Key = "under-store";
    private static readonly byte[] s_mark = "A Daybook keeps ledgers here.\n"u8.ToArray();

    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/> when this is another place than before.</exception>
    public async ValueTask<string> FindAsync(CancellationToken cancellationToken)
    {
        var wanted = scheduler.NewId().ToString("N");
        if (await coordinator.ReadAsync(Key, cancellationToken).ConfigureAwait(false) is null)
            await under.PutAsync(NameOf(wanted), s_mark, cancellationToken).ConfigureAwait(false);
        var root = await BookIdentity.ReadOrCreateAsync(coordinator, Key, wanted, cancellationToken).ConfigureAwait(false);
        await under.ReadAsync(NameOf(root), 0, new byte[s_mark.Length], cancellationToken).ConfigureAwait(false);
        return root;
    }

    private static string NameOf(string root) => $"{root}/book";
}
