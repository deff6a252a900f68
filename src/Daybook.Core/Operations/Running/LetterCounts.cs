using Daybook.Core.Log;
using Daybook.Reactions;

namespace Daybook.Core.Operations;

/// <summary>How many dead letters wait under a name that is not a reaction's.</summary>
internal sealed record LetterCount(string Name, int DeadLetters);

/// <summary>Counts the letters of each <see cref="ILetterSource"/> in all partitions. No projection's status includes them.</summary>
internal sealed class LetterCounts(RunningBook book)
{
    private static readonly TimeSpan s_fresh = TimeSpan.FromSeconds(3), s_limit = TimeSpan.FromSeconds(1);

    private volatile Counted? _last;

    /// <summary>Keeps the last counts while the coordinator fails, since the overview must work then too.</summary>
    public async Task<LetterCount[]> ReadAsync(CancellationToken cancellationToken)
    {
        var names = book.Local?.Features.Services.OfType<ILetterSource>().Select(source => source.Name).ToList();
        if (names is not { Count: > 0 } || book.Stored is not { } stored)
            return [];
        if (_last is { } last && book.Time.GetElapsedTime(last.At) < s_fresh)
            return last.Counts;
        LetterCount[] counts;
        using var limit = new CancellationTokenSource(s_limit, book.Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        try
        {
            var letters = await new LetterStore(stored.Coordinator).ListAsync(either.Token).ConfigureAwait(false);
            counts = [.. names.Select(name => new LetterCount(name, letters.Count(each => each.IsPending && each.Key.Reaction == name)))];
        }
        catch (Exception e) when (e is DaybookException or OperationCanceledException && !cancellationToken.IsCancellationRequested)
        {
            counts = _last?.Counts ?? [];
        }
        _last = new Counted(book.Time.GetTimestamp(), counts);
        return counts;
    }

    private sealed record Counted(long At, LetterCount[] Counts);
}
