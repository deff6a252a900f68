using Orleans.EventSourcing;

namespace Daybook.Peers.Providers;

[GenerateSerializer]
public sealed record Deposited([property: Id(0)] long Amount);

[GenerateSerializer]
public sealed class Balance
{
    [Id(0)]
    public long Amount { get; set; }

    public void Apply(Deposited e) => Amount += e.Amount;
}

public interface ILoggedAccount : IGrainWithStringKey
{
    /// <summary>Raises so many events, and confirms them together.</summary>
    Task Deposit(int times);
}

public interface IStoredAccount : IGrainWithStringKey
{
    Task Deposit();
}

/// <summary>An account on the silo's default log-consistency provider.</summary>
public sealed class LoggedAccountGrain : JournaledGrain<Balance, Deposited>, ILoggedAccount
{
    public Task Deposit(int times)
    {
        for (var i = 0; i < times; i++)
            RaiseEvent(new Deposited(1));
        return ConfirmEvents();
    }
}

/// <summary>An account on the silo's default storage provider.</summary>
public sealed class StoredAccountGrain([PersistentState("balance")] IPersistentState<Balance> balance) : Grain, IStoredAccount
{
    public Task Deposit()
    {
        balance.State.Amount++;
        return balance.WriteStateAsync();
    }
}
