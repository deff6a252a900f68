using System.Globalization;

namespace Daybook.Testing.Tests.Lives;

/// <summary>A tenant that uses every feature and is then deleted. The model does not follow it, so a restore may undo its visits.</summary>
internal sealed class Guest(Life life, int number)
{
    private int _sent;

    public string Name { get; } = $"guest{number}";

    /// <summary>Is part of all its keys and values.</summary>
    public string Secret { get; } = $"hush{number}hush";

    private Scope Scope => new(Name);

    /// <summary>Leaves snapshots, batched transactions, a rejection, tags, timers, a saga, a dead letter and a parked event.</summary>
    public async Task VisitAsync(Random random)
    {
        var (a, b, later) = ($"{Secret}a", $"{Secret}b", life.Now.Today + random.Next(1, 300));
        var balance = (await Scope.In(life.Deployment.Book).ReadAsync<Account>(a)).State?.Balance ?? 0;
        for (var deposits = random.Next(1, 14); deposits > 0; deposits--)
            await ExpectAsync(new Deposit(a, 50, Ticket()), $"accepted {balance += 50}");
        await SendAsync(new Transfer(a, b, 5, Ticket()), new Transfer(b, a, 5, Ticket()), new Stock(a, b, 0), new Arm(a, later, 2),
            new Place($"{Secret}{Ticket()}", CardWorks: false, AddressWorks: false, later));
        await ExpectAsync(new Transfer(b, a, AccountHandlers.Credit, Ticket()), "insufficient-funds");
        await Task.WhenAll(Enumerable.Range(0, random.Next(8)).Select(_ => SendAsync(new Purchase(a, b, $"{Secret}f", 1, Ticket()))));
        await ParkAsync();
    }

    /// <summary>Leaves personal data, a unique value and an erasure. No backup may follow, because the keys are deleted for good.</summary>
    public async Task RegisterAsync()
    {
        await SendAsync(new Register($"{Secret}c", $"{Secret}@example.org"), new Register($"{Secret}d", $"{Secret}@example.com"));
        var options = new RemovalOptions { Force = new Redactions(life).NeedsForce };
        await Scope.PersonalDataIn(life.Deployment.Book).ForgetAsync(StreamId.For("customer", $"{Secret}d"), options);
    }

    /// <summary>How the book answers one more command.</summary>
    public async Task<string> KnockAsync()
    {
        try
        {
            return Clients.Describe(await Scope.In(life.Deployment.Book).SendAsync(new Disarm(Secret), NewId()));
        }
        catch (DaybookException e)
        {
            return $"{e.Code}";
        }
    }

    /// <summary>Sends transfers until the book refuses one, so that some are in flight when the deletion begins.</summary>
    public async Task InsistAsync()
    {
        try
        {
            for (var i = 0; i < 20; i++)
                await Scope.In(life.Deployment.Book).SendAsync(new Transfer($"{Secret}a", $"{Secret}e{i}", 1, Ticket()), NewId());
        }
        catch (DaybookException e) when (e.Code is ErrorCode.TenantDeleted or ErrorCode.TenantSuspended || e.IsTransient)
        {
            life.Log.Note($"  {Name} is refused: {e.Code}");
        }
    }

    /// <summary>Negative, so that no other movement has it.</summary>
    private int Ticket() => -++_sent;

    private CommandId NewId() => CommandId.From("guest", Ticket().ToString(CultureInfo.InvariantCulture));

    private async Task SendAsync(params object[] commands)
    {
        foreach (var command in commands)
            await ExpectAsync(command, "accepted");
    }

    private Task ExpectAsync(object command, string outcome) =>
        life.Clients.SendAsync([new SentCommand(new ScopedCommand(Scope, command, NewId()), default, outcome)]);

    private async Task ParkAsync()
    {
        using var stop = new CancellationTokenSource(TimeSpan.FromMilliseconds(50), life.Deployment.Scheduler.Time);
        try
        {
            var streams = Scope.In(life.Deployment.Book).Streams;
            await foreach (var e in streams.SubscribeAsync($"visit{_sent}", null, BookPosition.Beginning, stop.Token))
            {
                if (e.Deserialize() is Placed)
                    e.Park($"No address for {Secret}.");
            }
        }
        catch (OperationCanceledException) when (stop.IsCancellationRequested)
        {
            await life.Deployment.Scheduler.YieldAsync();
        }
    }
}
