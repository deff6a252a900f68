using System.Globalization;
using Daybook.Core.Features;
using Daybook.Core.Model;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Deletes an account and an alarm that were filled in the last such step, so that their data has lived through the steps
/// between. They belong to a tenant that the model does not follow, because a restore may undo their commands and their deletion.</summary>
internal sealed class Deletions(Life life)
{
    public const string Subject = "deleted aggregate";

    private const string Partner = "partner", Till = "till";

    private static readonly Scope s_scope = new("lodger");

    private int _deleted;
    private int _sent;

    private Deployment Deployment => life.Deployment;

    private IDaybook Book => s_scope.In(Deployment.Book);

    private string Key => $"gone{_deleted}";

    /// <summary>Is in the account's deposits, states and results, and in the command of the alarm's timer, but in no name.</summary>
    private int Secret => 912_340_000 + (_deleted * 10_000);

    /// <summary>Whether an account keeps its side of transactions whose other side is deleted.</summary>
    public static bool IsPartner(StreamId stream) => Scope.Of(stream) == s_scope && stream.Value.Split('/')[^1] is Partner or Till;

    public async Task<bool> RunAsync(Random random)
    {
        var removal = new Redactions(life);
        await removal.AllowForceAsync(random);
        await FillAsync(random);
        StreamId[] streams = [new($"account/{Key}"), new($"alarm/{Key}")];
        Expect("is found before its deletion", true, await SearchAsync() != "");
        var balance = await BalanceAsync(Partner);
        var paying = Task.WhenAll(Enumerable.Range(0, random.Next(12)).Select(PayAsync));
        await PlaceAsync(streams, removal.NeedsForce);
        balance += (await paying).Sum();
        await Deployment.Scheduler.YieldAsync();
        for (var left = random.Next(3); left > 0; left--)
            await removal.InterruptAsync(random);
        await removal.FinishAsync(random, () => PlaceAsync(streams, force: true));
        Expect("is still in", "", await SearchAsync());
        Expect("balance", null, await BalanceAsync(Key));
        Expect("balance of its partner", balance, await BalanceAsync(Partner));
        await SendAsync(new Deposit(Key, 1, Ticket()), Tombstones.Reason);
        await SendAsync(new Transfer(Partner, Key, 1, Ticket()), Tombstones.Reason);
        _deleted++;
        await FillAsync(random);
        return true;
    }

    private ValueTask PlaceAsync(StreamId[] streams, bool force)
    {
        var client = new DeletionClient(Deployment.Book.Client, TenantScope.Named(s_scope.Tenant!));
        return client.PlaceAsync(client.Plan(streams, user: null, force), default);
    }

    /// <summary>A restore may bring back an earlier deletion's key, but never one that is not deleted yet.</summary>
    private async Task FillAsync(Random random)
    {
        var balance = await BalanceAsync(Key) ?? 0;
        for (var deposits = random.Next(1, 14); deposits > 0; deposits--)
            await SendAsync(new Deposit(Key, 50, -Secret - ++_sent % 1000), $"accepted {balance += 50}");
        await SendAsync(new Transfer(Key, Partner, 20, Ticket()), "accepted");
        await SendAsync(new Transfer(Key, Partner, AccountHandlers.Credit, Ticket()), "insufficient-funds");
        await SendAsync(new Arm(Key, life.Now.Today + random.Next(1, 300), Secret + 999), "accepted");
    }

    /// <summary>Purchases in both directions share batches, and are in flight when the deletion begins.</summary>
    /// <returns>What the partner has gained.</returns>
    private async Task<int> PayAsync(int number)
    {
        var purchase = number % 2 == 0 ? new Purchase(Key, Partner, Till, 1, Ticket()) : new Purchase(Partner, Key, Till, 1, Ticket());
        for (var id = NewId(); ; await Deployment.PauseAsync(TimeSpan.FromMilliseconds(5)))
        {
            try
            {
                if (await Book.SendAsync(purchase, id) is var outcome and not Outcome.InDoubt)
                    return outcome is not Outcome.Accepted ? 0 : purchase.To == Partner ? 1 : -2;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                life.Log.Note($"  a purchase is sent again after {e.Code}");
            }
        }
    }

    private async Task<int?> BalanceAsync(string account)
    {
        var read = await Book.ReadAsync<Account>(account);
        await Deployment.Scheduler.YieldAsync();
        return read.State?.Balance;
    }

    /// <summary>Tickets and the count of rings differ in their last digits.</summary>
    private Task<string> SearchAsync() => Redactions.SearchAsync(life, [$"\"ticket\":-{Secret / 1000}", $"\"times\":{Secret / 1000}"]);

    /// <summary>Negative, so that no movement of the model has it.</summary>
    private int Ticket() => -1_000_000 - ++_sent;

    private CommandId NewId() => CommandId.From("lodger", (++_sent).ToString(CultureInfo.InvariantCulture));

    private Task SendAsync(object command, string outcome) =>
        life.Clients.SendAsync([new SentCommand(new ScopedCommand(s_scope, command, NewId()), default, outcome)]);

    private void Expect<T>(string name, T expected, T found)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, found))
            throw new DifferenceException([new Difference(Subject, $"{Key} {name}", expected, found)]);
    }
}
