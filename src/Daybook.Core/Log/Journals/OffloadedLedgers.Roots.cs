using System.Security.Cryptography;
using System.Text;
using Daybook.Coordination;

namespace Daybook.Core.Log;

// A root is the prefix of a book's objects in its under-store. The book uploads to one, and may still read from those that it had before
// it was copied or moved.
internal sealed partial class OffloadedLedgers
{
    private static readonly byte[] s_left = "left"u8.ToArray();
    private static readonly byte[] s_separated = "separated"u8.ToArray();

    /// <summary>Tells this book from its copies: a hash of its id and of where its records are stored.</summary>
    public async ValueTask<string> IdentifyAsync(CancellationToken cancellationToken)
    {
        var id = await coordinator.ReadAsync(BookKeys.Id, cancellationToken).ConfigureAwait(false) is { } record
            ? Encoding.ASCII.GetString(record.Value.Span)
            : "";
        BookIdentity.ExpectHere(id);
        var location = coordinator is ILocatedCoordinator located ? await located.LocateAsync(cancellationToken).ConfigureAwait(false) : "";
        return Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes($"{id} {location}")), 0, 16);
    }

    /// <summary>The root for uploads; null if the book has none yet.</summary>
    public async ValueTask<(string Root, long Version)?> ReadRootAsync(CancellationToken cancellationToken) =>
        await coordinator.ReadAsync(BookKeys.UnderStore, cancellationToken).ConfigureAwait(false) is { } record
            ? (Encoding.ASCII.GetString(record.Value.Span), record.Version)
            : null;

    /// <summary>Sets the root for uploads, unless another process has changed it meanwhile.</summary>
    public async ValueTask TryReplaceRootAsync((string Root, long Version)? current, string root, CancellationToken cancellationToken)
    {
        if (current is { Root: var former })
            await BookIdentity.ReadOrCreateAsync(coordinator, KeyOf(former), Encoding.ASCII.GetString(s_left), cancellationToken)
                .ConfigureAwait(false);
        await coordinator.TryWriteAsync(BookKeys.UnderStore, Encoding.ASCII.GetBytes(root), current?.Version, cancellationToken)
            .ConfigureAwait(false); // the caller reads the root again
    }

    /// <summary>The earlier roots, and whether an operator has declared that they belong to another book.</summary>
    public async ValueTask<IReadOnlyList<(string Root, bool IsSeparated)>> ListFormerRootsAsync(CancellationToken cancellationToken)
    {
        var roots = new List<(string, bool)>();
        foreach (var key in await coordinator.ListAsync(BookKeys.FormerRoots, cancellationToken).ConfigureAwait(false))
        {
            var record = await coordinator.ReadAsync(key, cancellationToken).ConfigureAwait(false);
            roots.Add((key[(BookKeys.FormerRoots.Length + 1)..], record?.Value.Span.SequenceEqual(s_left) != true));
        }
        return roots;
    }

    /// <summary>Gives up all roots for good. The next upload creates a new one. Can be repeated.</summary>
    public async ValueTask LeaveRootsAsync(CancellationToken cancellationToken)
    {
        var current = await ReadRootAsync(cancellationToken).ConfigureAwait(false);
        var former = await ListFormerRootsAsync(cancellationToken).ConfigureAwait(false);
        foreach (var root in former.Select(each => each.Root).Append(current?.Root).OfType<string>())
        {
            var record = await coordinator.ReadAsync(KeyOf(root), cancellationToken).ConfigureAwait(false);
            await coordinator.PutAsync(KeyOf(root), s_separated, record?.Version, cancellationToken).ConfigureAwait(false);
        }
        if (current is { Version: var version })
            await coordinator.DeleteAsync(BookKeys.UnderStore, version, cancellationToken).ConfigureAwait(false);
    }

    private static string KeyOf(string root) => $"{BookKeys.FormerRoots}/{root}";
}
