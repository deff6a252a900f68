using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>Shows that a node reaches the key store that the other nodes write to.</summary>
internal sealed class KeyStoreProbe(CheckedBook book, SubjectKeyRing keys) : INodeDependency
{
    public string Name => "key store";

    public async Task CheckAsync(ICoordinator records, CancellationToken cancellationToken)
    {
        if (!book.Models.Now.Codec.Transforms)
            return;
        var record = await CheckRecords.Keys.ReadAsync(records, cancellationToken).ConfigureAwait(false);
        if (CheckRecords.Parse(record, WitnessJson.Default.KeyWitnesses) is not { } witnesses || witnesses.IsEmpty())
            await keys.Store.FindAsync([SubjectKeyRing.OwnPrefix + "probe"], cancellationToken).ConfigureAwait(false);
        else if (!await witnesses.AreInAsync(keys.Store, cancellationToken).ConfigureAwait(false))
        {
            throw new DaybookException(ErrorCode.OtherBook,
                "The configured store lacks the book's latest keys, so it is another one or an older copy. Give all nodes the same store.");
        }
    }
}
