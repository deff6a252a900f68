namespace Daybook.Testing.Tests.Lives;

/// <summary>Read the accounts of a <see cref="Rush"/> at one moment. Purchases are on credit, so those always add up to zero.</summary>
internal sealed class Auditors(Life life)
{
    private const int Readers = 3, ReadsEach = 3;

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);

    /// <summary>How many reads were answered and showed purchases.</summary>
    public int Reads { get; private set; }

    private Deployment Deployment => life.Deployment;

    /// <summary>Reads a few times, spread over about as long as a rush takes.</summary>
    public Task RunAsync(Random random) => Task.WhenAll(Enumerable.Range(0, Readers).Select(async _ =>
    {
        for (var i = 0; i < ReadsEach; i++)
        {
            await Deployment.PauseAsync(TimeSpan.FromMicroseconds(random.Next(1, 200)));
            await ReadAsync(random);
        }
    }));

    /// <summary>Reads once, unless no process answers.</summary>
    /// <exception cref="DifferenceException">The total is not zero.</exception>
    public async Task ReadAsync(Random random)
    {
        string[] keys = [.. Accounts.OfPurchases];
        random.Shuffle(keys);
        if (await TryAsync(async book => await book.ReadTogetherAsync<Account>(keys)) is not { } read)
            return;
        Reads += read.Any(account => account.State is not null) ? 1 : 0;
        if (read.Sum(account => account.State?.Balance ?? 0) is var total and not 0)
            throw new DifferenceException([new Difference("total", $"of {string.Join(", ", read)}", 0, total)]);
    }

    /// <summary>Reads as of the time of one of the last purchases, unless its events were deleted.</summary>
    /// <exception cref="DifferenceException">The total is not zero, or a state is not the fold of its events.</exception>
    public async Task ReadPastAsync(Random random)
    {
        string[] keys = [.. Accounts.OfPurchases];
        await TryAsync(async book =>
        {
            var fees = (await book.ReadAsync<Account>(keys[^1])).Stream;
            if (await book.Streams.ReadAsync(fees, direction: ReadDirection.Backwards).Take(1 + random.Next(200)).LastOrDefaultAsync()
                is not { Metadata.Time: var time })
                return null;
            var read = await book.ReadTogetherAsOfAsync<Account>(keys, time);
            if (read.Sum(account => account.State?.Balance ?? 0) is var total and not 0)
                throw new DifferenceException([new Difference("total", $"as of {time:O} of {string.Join(", ", read)}", 0, total)]);
            var events = await book.Streams.ReadAsync(fees).TakeWhile(recorded => recorded.Metadata.Time <= time).CountAsync();
            var expected = await book.ReadAsync<Account>(keys[^1], new StreamVersion(events));
            var alone = await book.ReadAsOfAsync<Account>(keys[^1], time);
            return expected == alone ? read : throw new DifferenceException([new Difference("state", $"as of {time:O}", expected, alone)]);
        }, ErrorCode.Truncated);
    }

    private async Task<IReadOnlyList<Aggregate<Account>>?> TryAsync(
        Func<IDaybook, Task<IReadOnlyList<Aggregate<Account>>?>> read, ErrorCode? tolerated = null)
    {
        try
        {
            return Deployment.Server?.Book is { } book ? await read(book).WaitAsync(s_patience, Deployment.Scheduler.Time) : null;
        }
        catch (DaybookException e) when (e.Code == tolerated)
        {
            return null;
        }
        catch (Exception e) when (e is TimeoutException or DaybookException and ({ IsTransient: true } or { Code: ErrorCode.Closed }))
        {
            return null;
        }
    }
}
