using System.Globalization;
using Daybook.Servers.Leaks;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The users of the application. Each feature has one, who sends in order, and all of them send at the same time.</summary>
internal sealed class Clients(Life life)
{
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_reading = TimeSpan.FromMilliseconds(50);
    private static readonly EventFilter s_accounts = new() { Category = "account" };

    /// <summary>How many commands were chosen so far.</summary>
    public int Tickets { get; private set; }

    /// <summary>Sends a command in its scope. Only a seeded fault changes it.</summary>
    public Func<Book, ScopedCommand, ValueTask<Outcome>> SendInScope { get; set; } =
        (book, sent) => sent.Scope.In(book).SendAsync(sent.Command, sent.Id);

    /// <summary>The id that a command is queued with. Only a seeded fault changes it.</summary>
    public Func<SentCommand, CommandId> QueuedId { get; set; } = sent => sent.Id;

    /// <summary>The cards that were redacted below level 0.7.0, where any command under the id of their charge counts as a retry.</summary>
    public HashSet<string> CardsWithoutType { get; } = [];

    private Deployment Deployment => life.Deployment;

    public static string Describe(Outcome outcome) => outcome switch
    {
        Outcome.Accepted { Result: { } result } => $"accepted {result}",
        Outcome.Accepted => "accepted",
        Outcome.Rejected rejected => rejected.Reason,
        _ => outcome.ToString(),
    };

    /// <summary>A burst of work. The model has all of it when this returns, and the book when the task completes.</summary>
    public Task WorkAsync(Random random)
    {
        var clients = Array.ConvertAll(life.Expected.Features,
            feature => Choose(random.Next(4), ticket => feature.Next(random, life.Now, ticket)));
        return Task.WhenAll(clients.Select(SendAsync));
    }

    /// <summary>Sends some commands again, however old they are, and then tries their ids on streams in any partition.</summary>
    public async Task RetryAsync(Random random)
    {
        var sent = life.Expected.Sent;
        List<SentCommand> retries = [.. Enumerable.Range(0, Math.Min(sent.Count, 8)).Select(_ => sent[random.Next(sent.Count)])];
        await SendAsync(retries);
        retries.RemoveAll(retry => retry.Command is ScopedCommand { Command: ChargeCard charge } && CardsWithoutType.Contains(charge.Card));
        await SendAsync(retries.ConvertAll(retry => new SentCommand(
            new IdReuse((retry.Command as ScopedCommand)?.Scope ?? default, retry.Id), retry.Id, IdReuse.Refused)));
    }

    /// <summary>Runs the named subscriptions for a moment, which is enough to reach the end of the book.</summary>
    public async Task SubscribeAsync()
    {
        using var stop = new CancellationTokenSource(s_reading, Deployment.Scheduler.Time);
        try
        {
            await Task.WhenAll(SubscribeToAccountsAsync(stop.Token), life.Followers.SubscribeAsync(stop.Token));
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await Deployment.Scheduler.YieldAsync();
        }
    }

    /// <summary>Sends commands in order, each until it has an outcome, which must be the expected one.</summary>
    public async Task SendAsync(List<SentCommand> commands)
    {
        foreach (var sent in commands)
        {
            Outcome? outcome;
            for (var pause = 10; (outcome = await TrySendAsync(sent)) is null or Outcome.InDoubt; pause = Math.Min(4 * pause, 1_000))
                await Deployment.PauseAsync(TimeSpan.FromMilliseconds(pause));
            life.Log.Note($"  {sent.Command}: {Describe(outcome)}");
            if (Describe(outcome) != sent.Outcome)
                throw new DifferenceException([new Difference("outcome", $"of {sent.Command}", sent.Outcome, Describe(outcome))]);
        }
    }

    /// <summary>Chooses commands, each from a ticket, and notes them as sent.</summary>
    public List<SentCommand> Choose(int count, Func<int, (object Command, string Outcome)> next)
    {
        var commands = new List<SentCommand>();
        while (commands.Count < count)
        {
            var (command, outcome) = next(++Tickets);
            var id = (command as ScopedCommand)?.Id ?? CommandId.From("life", Tickets.ToString(CultureInfo.InvariantCulture));
            commands.Add(new SentCommand(command, id, outcome));
        }
        life.Expected.Sent = life.Expected.Sent.AddRange(commands);
        return commands;
    }

    private async Task SubscribeToAccountsAsync(CancellationToken stop)
    {
        var outside = Deployment.Outside;
        await foreach (var e in Deployment.Book.Streams.SubscribeAsync("statements", s_accounts, cancellationToken: stop))
        {
            var movement = Accounts.NameOf(e.Recorded, (Moved)e.Deserialize());
            outside.Effects = outside.Effects with { Received = outside.Effects.Received.Add(movement) };
        }
    }

    private ValueTask<Outcome> SendOnceAsync(Book book, SentCommand sent) =>
        sent.Command is ScopedCommand command ? SendInScope(book, command)
        : sent.Command is IdReuse reuse ? reuse.SendAsync(book)
        : sent.Command is Shoot && Deployment.Outbox is not null ? QueueAsync(book, sent)
        : book.SendAsync(sent.Command, sent.Id);

    /// <summary>Each attempt writes another row, like an application that repeats its transaction.</summary>
    private async ValueTask<Outcome> QueueAsync(Book book, SentCommand sent) =>
        await (await Deployment.Outbox!.QueueAsync(book, sent.Command, QueuedId(sent))).OutcomeAsync();

    /// <returns>Null if no process has answered, or the answer is to try again.</returns>
    private async Task<Outcome?> TrySendAsync(SentCommand sent)
    {
        await Deployment.Scheduler.YieldAsync();
        try
        {
            return Deployment.Server?.Book is { } book
                ? await SendOnceAsync(book, sent).AsTask().WaitAsync(s_patience, Deployment.Scheduler.Time)
                : null;
        }
        catch (Exception e) when (e is TimeoutException or OperationCanceledException or InDoubtException
            or DaybookException { IsTransient: true } or DaybookException { Code: ErrorCode.Closed })
        {
            return null;
        }
    }
}
