using System.Runtime.ExceptionServices;

namespace Daybook.Core.Log;

/// <summary>
/// Searches several places for a command in about one round trip. A search always has one lookup in flight. It starts further ones only
/// while the process has spare slots, so a burst of commands cannot multiply its reads in flight by the partitions and their runs.
/// Safe for many threads.
/// </summary>
/// <param name="slots">How many further lookups all searches may have in flight together.</param>
internal sealed class ConcurrentLookups(int slots = 512)
{
    private int _inFlight;

    /// <summary>For a tool that looks up only a few commands.</summary>
    public static ConcurrentLookups OneAtATime() => new(0);

    /// <summary>The result is that of asking the places in order: the first command or error ends the search, and no later place is
    /// waited for.</summary>
    /// <returns>Null if no place has the command.</returns>
    public async ValueTask<TFound?> FirstAsync<T, TFound>(IEnumerable<T> places, Func<T, ValueTask<TFound?>> find)
        where TFound : class
    {
        using var next = places.GetEnumerator();
        Queue<Task<Result<TFound>>>? started = null;
        while (started?.Count > 0 || next.MoveNext())
        {
            var first = started?.Count > 0 ? started.Dequeue() : TryAsync(find, next.Current, hasSlot: false);
            while (!first.IsCompleted && TryTakeSlot(next))
                (started ??= []).Enqueue(TryAsync(find, next.Current, hasSlot: true));
            var (found, error) = await first.ConfigureAwait(false);
            error?.Throw();
            if (found is not null)
                return found;
        }
        return null;
    }

    /// <summary>Takes a slot and moves to the next place, or does neither.</summary>
    private bool TryTakeSlot<T>(IEnumerator<T> next)
    {
        if (Interlocked.Increment(ref _inFlight) <= slots && next.MoveNext())
            return true;
        Interlocked.Decrement(ref _inFlight);
        return false;
    }

    /// <summary>Never throws, because a search that has its result does not wait for its other lookups.</summary>
    private async Task<Result<TFound>> TryAsync<T, TFound>(Func<T, ValueTask<TFound?>> find, T place, bool hasSlot)
        where TFound : class
    {
        try
        {
            return new Result<TFound>(await find(place).ConfigureAwait(false), null);
        }
        catch (Exception e)
        {
            return new Result<TFound>(null, ExceptionDispatchInfo.Capture(e));
        }
        finally
        {
            if (hasSlot)
                Interlocked.Decrement(ref _inFlight);
        }
    }

    private readonly record struct Result<TFound>(TFound? Found, ExceptionDispatchInfo? Error)
        where TFound : class;
}
