namespace Daybook.Benchmarks.Simulation.Capacity;

/// <summary>The kinds of commands that callers send to the <see cref="Club"/>.</summary>
internal enum ClubCommand
{
    Deposit,
    Transfer,

    /// <summary>Creates one aggregate.</summary>
    Open,

    /// <summary>Creates an aggregate with a unique value, and a reaction follows.</summary>
    Join,

    /// <summary>Sets a timer.</summary>
    Hold,
}

/// <summary>
/// An ordinary application: accounts and members, three projections, a reaction and a timer. Replies wait for one of the
/// projections.
/// </summary>
[DaybookEdition(1)]
internal static partial class Club
{
    private static readonly TimeSpan s_holdTime = TimeSpan.FromMilliseconds(200);

    public static IReadOnlyList<string> ReadModels { get; } = ["balances", "contacts", "activities"];

    public static DaybookBuilder AddClub(this DaybookBuilder book, bool byPartition)
    {
        book.AddHandlers(typeof(Handlers)).AddTimers().AddReaction<SponsorBonus>();
        return byPartition
            ? book.AddProjection<BalancesByPartition, Balance>().AddProjection<ContactsByPartition, Contact>()
                .AddProjection<ActivitiesByPartition, Activity>()
            : book.AddProjection<Balances, Balance>().AddProjection<Contacts, Contact>().AddProjection<Activities, Activity>();
    }

    /// <summary>Sends one command.</summary>
    /// <param name="book">Gets it.</param>
    /// <param name="kind">Its kind.</param>
    /// <param name="key">The aggregate that it creates or changes.</param>
    /// <param name="other">Another account, which receives a transfer or sponsors a member.</param>
    /// <param name="id">Its id.</param>
    /// <param name="options">Its options.</param>
    public static ValueTask<Outcome> SendAsync(
        Book book, ClubCommand kind, string key, string other, CommandId id, CommandOptions? options) => kind switch
        {
            ClubCommand.Deposit => book.SendAsync(new Deposit(key, 1), id, options),
            ClubCommand.Transfer => book.SendAsync(new Transfer(key, other, 1), id, options),
            ClubCommand.Open => book.SendAsync(new Open(key), id, options),
            ClubCommand.Join => book.SendAsync(new Join(key, $"{key}@example.org", other), id, options),
            _ => book.SendAsync(new Hold(key), id, options),
        };

    /// <summary>Makes a current query for the balance of an account.</summary>
    /// <returns>The version of the account's last booking; 0 if the read model does not have it.</returns>
    public static async ValueTask<long> ShownVersionAsync(Book book, string account) =>
        (await book.ReadModel<Balance>().GetAsync(StreamId.For("account", account).Value))?.Version ?? 0;

    /// <summary>Whether the read model shows an account's present balance.</summary>
    public static async Task<bool> ShowsBalanceAsync(Book book, string account)
    {
        var state = (await book.ReadAsync<Account>(account)).State!;
        var shown = await book.ReadModel<Balance>().GetAsync(StreamId.For("account", account).Value);
        return shown?.Amount == state.Balance;
    }
}
