using System.Collections.Concurrent;
using Daybook.Embedded.Tests.Truncation;

namespace Daybook.Tiering.Tests.Support;

/// <summary>Clients that pour from jar to jar until the book is closed, and what became of their commands.</summary>
internal sealed class LastPours
{
    private readonly ConcurrentQueue<(CommandId Id, Pour Command)> _unanswered = new();
    private readonly ConcurrentQueue<CommandId> _acknowledged = new();
    private readonly TaskCompletionSource _busy = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private Task _clients = Task.CompletedTask;

    private static int Answers => Tier.Size(500, soak: 2000);

    /// <summary>Begins, and waits for some commands to be answered.</summary>
    public async Task BeginAsync(Book book)
    {
        _clients = Task.WhenAll(Enumerable.Range(0, 8).Select(client => Task.Run(() => PourAsync(book, client))));
        Assert.Same(_busy.Task, await Task.WhenAny(_busy.Task, _clients));
    }

    /// <summary>Waits until the book is closed.</summary>
    public Task EndAsync() => _clients;

    /// <summary>Has the commands without an answer take effect in the book that took the place of the other,
    /// and checks that all did once.</summary>
    public async Task CheckAsync(Book book)
    {
        foreach (var id in _acknowledged)
            Assert.IsType<Outcome.Accepted>(await book.OutcomeOfAsync(id));
        foreach (var (id, command) in _unanswered)
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, id));
        Assert.Equal(JarBooks.Jars * JarBooks.Each, await JarBooks.SumAsync(book));
    }

    private async Task PourAsync(Book book, int client)
    {
        for (var random = new Random(client); ;)
        {
            var (from, id) = (random.Next(JarBooks.Jars), new CommandId(Guid.NewGuid()));
            var command = new Pour($"{from}", $"{(from + 1 + random.Next(JarBooks.Jars - 1)) % JarBooks.Jars}", random.Next(50));
            try
            {
                if (await book.SendAsync(command, id) is Outcome.Accepted)
                    _acknowledged.Enqueue(id);
                else
                    _unanswered.Enqueue((id, command));
                if (_acknowledged.Count >= Answers)
                    _busy.TrySetResult();
            }
            catch (DaybookException)
            {
                _unanswered.Enqueue((id, command));
                return;
            }
        }
    }
}
