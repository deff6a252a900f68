namespace Daybook.Core.Log;

/// <summary>Applies a <see cref="HeadEditor"/> to a run of heads.</summary>
/// <param name="run">The run.</param>
/// <param name="editor">Chooses what becomes of each stream.</param>
internal sealed class HeadRunEdit(HeadRunReader run, HeadEditor editor)
{
    public async ValueTask<bool> ChangesAnyAsync(CancellationToken cancellationToken)
    {
        var items = await MergedHeads.OpenAsync([run], [], cancellationToken).ConfigureAwait(false);
        while (await items.MoveNextAsync(cancellationToken).ConfigureAwait(false))
        {
            if (EditOf(items) != HeadEdit.Keep)
                return true;
        }
        return false;
    }

    public async ValueTask WriteAsync(HeadRunWriter writer, CancellationToken cancellationToken)
    {
        var items = await MergedHeads.OpenAsync([run], [], cancellationToken).ConfigureAwait(false);
        while (await items.MoveNextAsync(cancellationToken).ConfigureAwait(false))
        {
            var edit = EditOf(items);
            if (edit == HeadEdit.DropState)
                writer.Add(items.Key, items.Head with { State = null });
            else if (edit == HeadEdit.Keep)
                writer.Copy(items.Key, items.Current[0].Value.Span);
            await writer.PaceAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private HeadEdit EditOf(MergedHeads items) => editor(HeadKeys.StreamOf(items.Key)) switch
    {
        HeadEdit.DropState when !HeadKeys.IsHead(items.Key) || items.Head.State is null => HeadEdit.Keep,
        var edit => edit,
    };
}

/// <summary>What becomes of a stream's items in the runs of the stream index.</summary>
internal enum HeadEdit
{
    Keep,

    /// <summary>The head loses its inline state.</summary>
    DropState,

    /// <summary>The head and its places are dropped.</summary>
    Drop,
}

/// <summary>Chooses the <see cref="HeadEdit"/> for a stream's name in UTF-8.</summary>
internal delegate HeadEdit HeadEditor(ReadOnlySpan<byte> stream);
