using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>Shows that a node reaches the key store that the other nodes write to.</summary>
internal sealed class KeyStoreProbe(CheckedBook book, SubjectKeyRing keys) : INodeDependency
{
    public string Name => "key store";

    /// <summary>Whether the store has ever shown a key that the book had recorded.</summary>
    public bool IsProven { get; private set; }

    public async Task CheckAsync(ICoordinator records, CancellationToken cancellationToken)
    {
        var matches = await MatchesAsync(records, cancellationToken).ConfigureAwait(false);
        if (matches == false)
        {
            throw new DaybookException(ErrorCode.OtherBook,
                "The key store lacks the book's latest keys, so it is another one or an older copy. Give all nodes the same store.");
        }
        if (matches is null && book.Models.Now.Codec.Transforms)
            await keys.Store.FindAsync([SubjectKeyRing.OwnPrefix + "probe"], cancellationToken).ConfigureAwait(false);
    }

    public static async Task<KeyWitnesses?> ReadWitnessesAsync(ICoordinator records, CancellationToken token) =>
        CheckRecords.Parse(await CheckRecords.Keys.ReadAsync(records, token).ConfigureAwait(false), WitnessJson.Default.KeyWitnesses);

    /// <returns>Null if the book has recorded no key to compare.</returns>
    public async Task<bool?> MatchesAsync(ICoordinator records, CancellationToken cancellationToken)
    {
        if (!book.Models.Now.Codec.Transforms)
            return null;
        if (await ReadWitnessesAsync(records, cancellationToken).ConfigureAwait(false) is not { } witnesses || witnesses.IsEmpty())
            return null;
        var matches = await witnesses.AreInAsync(keys.Store, cancellationToken).ConfigureAwait(false);
        IsProven |= matches;
        return matches;
    }
}
