using Daybook.Core.Model;
using Daybook.Memory;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Records;

/// <summary>The book that wrote the fixture of format 6, with its fixed keys. The fixture has the full names of these types.</summary>
internal sealed class FormatSix
{
    public const string File = "journal-v6.txt";
    public const string Email = "ann@example.org";

    public static readonly SubjectKey AnnsKey = Key("member/ann", first: 0);
    public static readonly SubjectKey HashKey = Key("daybook.keys/unique-values", first: 32);

    /// <summary>The commands in the fixture, in order, each with the format of the entry that records it.</summary>
    public static readonly (object Command, byte Format)[] Commands =
    [
        (new Join("ann", Email), 6), // a claim that is named by a hash
        (new ShowCard("ann"), 6), // a result with a marked member
        (new Greet("ann"), 6), // a result that is encrypted whole
        (new Ban("ann"), 6), // the detail of a rejection
        (new PlanMail("ann"), 6), // the command of a timer
        (new PlanCount("ann"), 2), // a timer without personal data
        (new Move("ann", "Bonn"), 2), // an encrypted event
        (new Count("ann"), 4), // a result without personal data
    ];

    private static readonly DateTimeOffset s_never = new(2999, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public MemoryLedgerStore Ledgers { get; } = new();

    public MemoryCoordinator Records { get; } = new();

    public MemorySubjectKeyStore Keys { get; } = new();

    public static CommandId IdOf(object command) => CommandId.From("format-6", command.GetType().Name);

    /// <summary>A new book with the fixed keys.</summary>
    public static async Task<FormatSix> EmptyAsync()
    {
        var stores = new FormatSix();
        await stores.Keys.AddAsync([AnnsKey, HashKey]);
        return stores;
    }

    /// <summary>The book in the fixture.</summary>
    public static async Task<FormatSix> StoredAsync()
    {
        var (stores, fixture) = (new FormatSix(), JournalFixture.Read(File));
        await stores.Keys.AddAsync([AnnsKey, HashKey]);
        await using var ledger = await stores.Ledgers.CreateAsync(fixture.Of("metadata").Single());
        foreach (var (name, bytes) in fixture.Entries)
        {
            if (name == "entry")
                await ledger.AppendAsync(bytes);
            else if (name != "metadata")
                await stores.Records.CreateAsync(name, bytes);
        }
        await ledger.CloseAsync();
        return stores;
    }

    public ValueTask<Book> OpenAsync(int partitions = 1) => new DaybookBuilder()
        .UseLedgers(_ => new(Ledgers)).UseCoordinator(_ => new(Records)).UseSubjectKeys(Keys)
        .Configure(options => (options.Partitions, options.RecoveryPointEvery) = (partitions, 1000))
        .AddTimers().AddEvent<Moved>().AddHandlers(typeof(Members)).OpenAsync();

    public async Task<List<byte[]>> EntriesAsync()
    {
        var entries = new List<byte[]>();
        await foreach (var id in Ledgers.ListAsync())
        {
            var ledger = await Ledgers.OpenAsync(id);
            if (ledger.LastAddConfirmed.Value >= 0)
                entries.AddRange(await ledger.ReadAsync(new(0), ledger.LastAddConfirmed).Select(e => e.Data.ToArray()).ToListAsync());
        }
        return entries;
    }

    private static SubjectKey Key(string subject, int first) => new(subject, Enumerable.Range(first, 32).Select(i => (byte)i).ToArray());

    internal sealed record Join(string Member, [PersonalData] string Email);

    internal sealed record Move(string Member, [PersonalData] string City);

    internal sealed record ShowCard(string Member);

    internal sealed record Greet(string Member);

    internal sealed record Ban(string Member);

    internal sealed record Count(string Member);

    internal sealed record PlanMail(string Member);

    internal sealed record PlanCount(string Member);

    internal sealed record Mail(string Member, [PersonalData] string? To);

    internal sealed record Card([PersonalData] string? Email, int Level);

    [EventType("club.joined")]
    internal sealed record Joined([PersonalData] string? Email);

    [EventType("club.moved", ChangesState = false)]
    internal sealed record Moved([PersonalData] string? City);

    internal sealed record Member([property: Unique] string? Email)
    {
        public static Member Create(Joined e) => new(e.Email);
    }

    private static class Members
    {
        public static Decision Handle(Join c, Member? member) => Decision.Emit(new Joined(c.Email));

        public static Decision Handle(Move c, Member member) => Decision.Emit(new Moved(c.City));

        public static Decision<Card> Handle(ShowCard c, Member member) => Decision.Nothing.Return(new Card(member.Email, 3));

        public static Decision<string> Handle(Greet c, Member member) => Decision.Nothing.Return($"Hello {member.Email}");

#pragma warning disable CA1859 // a handler must return a Decision
        public static Decision Handle(Ban c, Member member) => Decision.Reject("blocked", $"{member.Email} is blocked");
#pragma warning restore CA1859

        public static Decision<int> Handle(Count c, Member member) => Decision.Nothing.Return(1);

        public static Decision Handle(PlanMail c, Member member) =>
            Decision.Nothing.Schedule(new Mail(c.Member, member.Email), s_never, "mail");

        public static Decision Handle(PlanCount c, Member member) => Decision.Nothing.Schedule(new Count(c.Member), s_never, "count");

        public static Decision<string> Handle(Mail c, Member member) => Decision.Nothing.Return($"Sent to {c.To}");
    }
}
