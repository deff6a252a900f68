using System.Globalization;
using Daybook.Coordination;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>
/// Replaces the content of a letter that is the only copy of its command. The parts of a large letter change one by one, so the new ones
/// are staged first, and a removal that is repeated after a crash finishes from them.
/// </summary>
internal sealed class LetterRewrite(ICoordinator coordinator, LetterEntry letter)
{
    /// <summary>The part that holds the number of staged parts, which follow it. It is written last and deleted first.</summary>
    private const int Mark = 1_000_000;

    private readonly LetterStore _store = new(coordinator);

    /// <summary>Finishes or discards an interrupted replacement. Call it before reading the letter.</summary>
    public async ValueTask RecoverAsync(CancellationToken cancellationToken)
    {
        if (!letter.Records.Contains(letter.Key.Part(Mark + 1)))
            return;
        var parts = new List<string>();
        while (await ReadAsync(Mark + 1 + parts.Count, cancellationToken).ConfigureAwait(false) is { } part)
            parts.Add(part);
        if (await ReadAsync(Mark, cancellationToken).ConfigureAwait(false) == parts.Count.ToString(CultureInfo.InvariantCulture))
            await _store.ReplaceAsync(letter, parts, error => error, cancellationToken).ConfigureAwait(false);
        await ClearAsync(parts.Count, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask ReplaceAsync(string[] parts, string error, CancellationToken cancellationToken)
    {
        if (parts.Length > 1)
            await StageAsync(parts, cancellationToken).ConfigureAwait(false);
        await _store.ReplaceAsync(letter, parts, _ => error, cancellationToken).ConfigureAwait(false);
        if (parts.Length > 1)
            await ClearAsync(parts.Length, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask StageAsync(string[] parts, CancellationToken cancellationToken)
    {
        for (var index = 0; index < parts.Length; index++)
            await WriteAsync(Mark + 1 + index, parts[index], cancellationToken).ConfigureAwait(false);
        await WriteAsync(Mark, parts.Length.ToString(CultureInfo.InvariantCulture), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Deletes from the end, so that an interruption leaves no gap.</summary>
    private ValueTask ClearAsync(int count, CancellationToken cancellationToken) => _store.DeleteAsync(
        new LetterEntry(letter.Key, [.. Enumerable.Range(Mark + 1, count).Reverse().Prepend(Mark).Select(letter.Key.Part)]),
        cancellationToken);

    private async ValueTask WriteAsync(int number, string content, CancellationToken cancellationToken) =>
        await SettledWrite.WriteAsync(coordinator, letter.Key.Part(number), LetterPart.ToBytes(content), null, cancellationToken)
            .ConfigureAwait(false);

    private async ValueTask<string?> ReadAsync(int number, CancellationToken cancellationToken) =>
        await coordinator.ReadAsync(letter.Key.Part(number), cancellationToken).ConfigureAwait(false) is { } record
            ? LetterPart.ContentOf(record)
            : null;
}
