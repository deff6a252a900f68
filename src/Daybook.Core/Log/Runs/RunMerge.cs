namespace Daybook.Core.Log;

/// <summary>A run that is merged, and which of its items are kept.</summary>
/// <param name="Reader">Reads it.</param>
/// <param name="From">Items before this offset are dropped.</param>
/// <param name="End">So are those from this offset on.</param>
internal readonly record struct MergeInput(RunReader Reader, JournalOffset From, JournalOffset End);

/// <summary>Merges runs into one, with one entry of each in memory.</summary>
internal static class RunMerge
{
    public static async ValueTask RunAsync(
        IEnumerable<MergeInput> inputs, bool permanentOnly, RunWriter writer, CancellationToken cancellationToken)
    {
        var cursors = new List<Cursor>();
        try
        {
            foreach (var input in inputs)
            {
                cursors.Add(new Cursor(input, permanentOnly, cancellationToken));
                await AdvanceAsync(cursors[^1]).ConfigureAwait(false);
            }
            while (cursors.Count > 0)
            {
                await AdvanceAsync(CopyUntilEntryEnds(cursors, writer)).ConfigureAwait(false);
                if (writer.IsBusy)
                    await writer.DrainAsync(cancellationToken).ConfigureAwait(false);
            }
        }
        finally
        {
            foreach (var cursor in cursors)
                await cursor.DisposeAsync().ConfigureAwait(false);
        }

        async ValueTask AdvanceAsync(Cursor cursor)
        {
            if (await cursor.ReadAsync().ConfigureAwait(false))
                return;
            cursors.Remove(cursor);
            await cursor.DisposeAsync().ConfigureAwait(false);
        }
    }

    /// <returns>The cursor that needs its next entry.</returns>
    private static Cursor CopyUntilEntryEnds(List<Cursor> cursors, RunWriter writer)
    {
        while (true)
        {
            var least = cursors[0];
            for (var i = 1; i < cursors.Count; i++)
                least = cursors[i].Current.Hash < least.Current.Hash ? cursors[i] : least;
            writer.Add(least.Current);
            if (!least.MoveNext())
                return least;
        }
    }

    private sealed class Cursor(MergeInput input, bool permanentOnly, CancellationToken cancellationToken) : IAsyncDisposable
    {
        public RunItem Current;

        private readonly IAsyncEnumerator<RunBlock> _blocks =
            input.Reader.ReadAllAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);

        private RunBlock _block;

        /// <summary>Moves to the next item that is kept, within the entry.</summary>
        public bool MoveNext()
        {
            while (_block.TryRead(out Current))
            {
                if (Current.Offset >= input.From && Current.Offset < input.End && (Current.IsPermanent || !permanentOnly))
                    return true;
            }
            return false;
        }

        /// <summary>Moves to the first item that is kept in a later entry.</summary>
        public async ValueTask<bool> ReadAsync()
        {
            while (await _blocks.MoveNextAsync().ConfigureAwait(false))
            {
                _block = _blocks.Current;
                if (MoveNext())
                    return true;
            }
            return false;
        }

        public ValueTask DisposeAsync() => _blocks.DisposeAsync();
    }
}
