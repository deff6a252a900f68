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
        if (await TryReadAsync(keys) is not { } read)
            return;
        Reads += read.Any(account => account.State is not null) ? 1 : 0;
        if (read.Sum(account => account.State?.Balance ?? 0) is var total and not 0)
            throw new DifferenceException([new Difference("total", $"of {string.Join(", ", read)}", 0, total)]);
    }

    private async Task<IReadOnlyList<Aggregate<Account>>?> TryReadAsync(string[] keys)
    {
        try
        {
            return Deployment.Server?.Book is { } book
                ? await book.ReadTogetherAsync<Account>(keys).AsTask().WaitAsync(s_patience, Deployment.Scheduler.Time)
                : null;
        }
        catch (Exception e) when (e is TimeoutException or DaybookException and ({ IsTransient: true } or { Code: ErrorCode.Closed }))
        {
            return null;
        }
    }
}
