using System.Collections.Concurrent;

namespace Daybook.Cluster.Tests.Books;

/// <summary>Clients that pass amounts between a few purses and record the answers, to compare them with a book later.</summary>
internal sealed class PassingLoad(int seed)
{
    private const int Purses = 12;
    private const int Clients = 8;

    /// <summary>A load that runs until other work ends has no bound, and looking an outcome up may read a large entry.</summary>
    private const int MostLookups = 2000;

    private readonly ConcurrentQueue<(CommandId Id, Pass Command, bool IsAccepted)> _sent = [];
    private int _accepted;
    private int _refused;

    public int Accepted => Volatile.Read(ref _accepted);

    /// <summary>Sends the given number of commands.</summary>
    public async Task SendAsync(Book book, int commands)
    {
        var left = commands;
        await RunAsync(book, () => Interlocked.Decrement(ref left) >= 0);
    }

    /// <summary>Sends until something has come about.</summary>
    public Task SendUntilAsync(Book book, Task done) => RunAsync(book, () => !done.IsCompleted);

    /// <summary>Sends until a command has no answer.</summary>
    public Task SendUntilRefusedAsync(Book book) => TrySendAsync(book, int.MaxValue);

    /// <summary>Sends the given number of commands, but none after one that has no answer.</summary>
    /// <returns>Whether all were answered.</returns>
    public async Task<bool> TrySendAsync(Book book, int commands)
    {
        var (left, refused) = (commands, Volatile.Read(ref _refused));
        await RunAsync(book, () => Volatile.Read(ref _refused) == refused && Interlocked.Decrement(ref left) >= 0);
        return Volatile.Read(ref _refused) == refused;
    }

    /// <summary>
    /// Every command that was acknowledged is in the book; those in doubt are sent again, and then each is there once:
    /// the purses hold what the commands make.
    /// </summary>
    public async Task ExpectOnceAsync(Book book)
    {
        var every = 1 + (Accepted / MostLookups);
        var asked = _sent.Where((sent, index) => !sent.IsAccepted || index % every == 0);
        await Parallel.ForEachAsync(asked, new ParallelOptions { MaxDegreeOfParallelism = Clients }, async (sent, token) =>
            Assert.IsType<Outcome.Accepted>(
                sent.IsAccepted ? await book.OutcomeOfAsync(sent.Id, cancellationToken: token)
                    : await book.SendAsync(sent.Command, sent.Id, cancellationToken: token)));
        var expected = new int[Purses];
        foreach (var (_, command, _) in _sent)
        {
            expected[int.Parse(command.From[6..])] -= command.Amount;
            expected[int.Parse(command.To[6..])] += command.Amount;
        }
        for (var purse = 0; purse < Purses; purse++)
            Assert.Equal((purse, expected[purse]), (purse, (await book.ReadAsync<Purse>($"purse-{purse}")).State?.Amount ?? 0));
    }

    /// <summary>How many of the commands that were acknowledged are in a book.</summary>
    public async Task<int> AcknowledgedAsync(Book book)
    {
        var found = 0;
        foreach (var (id, _, _) in _sent.Where(sent => sent.IsAccepted))
            found += await book.OutcomeOfAsync(id) is Outcome.Accepted ? 1 : 0;
        return found;
    }

    /// <summary>What all purses hold together: nothing, unless a command took effect in part.</summary>
    public static async Task<int> SumAsync(Book book)
    {
        var sum = 0;
        for (var purse = 0; purse < Purses; purse++)
            sum += (await book.ReadAsync<Purse>($"purse-{purse}")).State?.Amount ?? 0;
        return sum;
    }

    private Task RunAsync(Book book, Func<bool> goesOn) =>
        Task.WhenAll(Enumerable.Range(0, Clients).Select(client => ClientAsync(book, new Random(HashCode.Combine(seed, client)), goesOn)));

    private async Task ClientAsync(Book book, Random random, Func<bool> goesOn)
    {
        while (goesOn())
        {
            var from = random.Next(Purses);
            var to = (from + 1 + random.Next(Purses - 1)) % Purses;
            var (id, command) = (new CommandId(Guid.NewGuid()), new Pass($"purse-{from}", $"purse-{to}", random.Next(1, 10)));
            var isAccepted = await SendAsync(book, command, id);
            _sent.Enqueue((id, command, isAccepted));
            Interlocked.Increment(ref isAccepted ? ref _accepted : ref _refused);
            await Task.Yield();
        }
    }

    private static async Task<bool> SendAsync(Book book, Pass command, CommandId id)
    {
        try
        {
            return await book.SendAsync(command, id) is Outcome.Accepted;
        }
        catch (DaybookException e) when (e.IsTransient || e.Code == ErrorCode.Closed || HasMoved(e))
        {
            return false;
        }
    }

    private static bool HasMoved(DaybookException e) => e.Message.Contains("This book was promoted", StringComparison.Ordinal);
}
