using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Applies an editor to the <see cref="KeptOutcome"/>s in a run of the command index.</summary>
/// <param name="open">The run.</param>
/// <param name="editor">Changes records.</param>
internal sealed class OutcomeRunEdit(OpenRun open, IRecordEditor editor)
{
    /// <returns>The size of the edited run; null if nothing changes.</returns>
    public async ValueTask<RunSize?> MeasureAsync(CancellationToken cancellationToken)
    {
        var (count, isChanged) = (0L, false);
        await foreach (var block in open.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            await editor.PrepareAsync(block, cancellationToken).ConfigureAwait(false);
            count += Edit(block, ref isChanged).Count;
        }
        return isChanged ? new RunSize(open.Run.From, count, open.Run.Layout.Bytes / open.Run.Layout.Count * count) : null;
    }

    public async ValueTask WriteAsync(RunWriter writer, CancellationToken cancellationToken)
    {
        var isChanged = false;
        await foreach (var block in open.Reader.ReadAllAsync(cancellationToken).ConfigureAwait(false))
        {
            await editor.PrepareAsync(block, cancellationToken).ConfigureAwait(false);
            foreach (var item in Edit(block, ref isChanged))
                writer.Add(item);
            if (writer.IsBusy)
                await writer.DrainAsync(cancellationToken).ConfigureAwait(false);
        }
    }

    private List<RunItem> Edit(RunBlock block, ref bool isChanged)
    {
        var items = new List<RunItem>();
        using var edited = new RecordEncoder();
        for (; block.TryRead(out var item); edited.Rewind(0))
        {
            var value = item.Value.Span;
            var isEdited = !value.IsEmpty && editor.TryEdit(new(KeptOutcome.KindOf(value), KeptOutcome.BodyOf(value)), edited);
            isChanged |= isEdited;
            if (open.Run.Includes(item.Offset) && !(isEdited && (RecordKind)edited.WrittenSpan[0] == RecordKind.Removed))
                items.Add(isEdited ? item with { Value = (byte[])[value[0], .. edited.WrittenSpan] } : item);
        }
        return items;
    }
}
