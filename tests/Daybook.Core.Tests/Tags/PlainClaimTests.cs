using System.Text;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Memory;
using Daybook.Servers.Leaks;
using Daybook.Testing.Simulation;

namespace Daybook.Core.Tests.Tags;

/// <summary>Unique values are the names of streams only while a book is at level 0.6.0.</summary>
public sealed class PlainClaimTests
{
    private const string PlainName = "user.login/v-";

    [Fact]
    public void New_book_names_a_claim_by_a_hash() => Users.Run(BookLevels.V07, async users =>
    {
        Assert.True(await users.NameAsync("ann", "v-ann"));

        Assert.Equal(["user.login/=2def3ad09f60387617412b1b8d9f6d25"], await users.ClaimsAsync());
        Assert.Equal(Users.Switched, await users.RecordAsync());
        Assert.False(await users.NameAsync("bob", "v-ann"));
    });

    [Fact]
    public void Book_at_the_previous_level_keeps_plain_names_and_a_deletion_says_so() => Users.Run(BookLevels.V06, async users =>
    {
        await users.NameAsync("ann", "v-ann");

        var report = await users.Book.Admin.DeleteAggregatesAsync([new StreamId("user/ann")]);

        Assert.Equal(["user.login/v-ann"], await users.ClaimsAsync());
        Assert.Null(await users.RecordAsync());
        Assert.Contains(report.Unreachable, each => each.Contains("unique values stay as the names", StringComparison.Ordinal));
    });

    [Fact]
    public void Processes_that_know_different_levels_see_the_claims_of_each_other() => Users.Run(BookLevels.V06, async users =>
    {
        foreach (var isRaised in (bool[])[false, true])
        {
            users.Book.Client.Models.Claims.AllowsHashes = () => isRaised;
            Assert.True(await users.NameAsync($"first-{isRaised}", $"v-{isRaised}"));
            users.Book.Client.Models.Claims.AllowsHashes = () => !isRaised;
            Assert.False(await users.NameAsync("second", $"v-{isRaised}"));
        }
    });

    [Fact]
    public void Removal_after_the_upgrade_ends_only_when_former_values_are_gone() => Users.Run(BookLevels.V06, async users =>
    {
        await users.NameAsync("ann", "v-first");
        await users.NameAsync("ann", "v-second");
        await users.NameAsync("bob", "v-bob");
        await users.ReopenAsync();
        await users.Book.Admin.FinalizeUpgradeAsync();

        await users.Book.Admin.DeleteAggregatesAsync([new StreamId("user/ann")]);

        foreach (var text in (string[])["v-first", "v-second", PlainName])
            Assert.Empty(await users.SearchAsync(text));
        Assert.Equal((true, false), (await users.NameAsync("cy", "v-second"), await users.NameAsync("dan", "v-bob")));
    });

    [Fact]
    public void Removal_erases_the_claims_of_a_property_that_is_no_longer_unique() => Users.Run(BookLevels.V06, async users =>
    {
        await users.NameAsync("ann", "v-ann");
        await users.ReopenAsync(book => book.AddAggregate<FreeUser>());
        await users.Book.Admin.FinalizeUpgradeAsync();

        await users.Book.Admin.DeleteAggregatesAsync([new StreamId("user/ann")]);

        Assert.Empty(await users.SearchAsync("v-ann"));
    });

    [Fact]
    public void Duplicates_and_values_that_look_like_hashes_stay_taken() => Users.Run(BookLevels.V06, async users =>
    {
        var odd = $"={new string('a', 32)}";
        await users.ReopenAsync(book => book.AddAggregate<FreeUser>());
        foreach (var (user, login) in new[] { ("ann", "v-same"), ("bob", "v-same"), ("cy", odd) })
            await users.AppendAsync(user, login);
        await users.ReopenAsync();
        await users.Book.Admin.FinalizeUpgradeAsync();
        await users.SwitchedAsync();

        Assert.False(await users.NameAsync("dan", odd));
        foreach (var user in (string[])["ann", "bob"])
        {
            Assert.False(await users.NameAsync("dan", "v-same"));
            Assert.True(await users.NameAsync(user, null));
        }
        Assert.True(await users.NameAsync("dan", "v-same"));
        Assert.Empty(await users.SearchAsync(PlainName));
    });

    [Fact]
    public void Value_of_an_aggregate_that_cannot_be_read_keeps_its_claim() => Users.Run(BookLevels.V06, async users =>
    {
        await users.NameAsync("ann", "v-ann");
        await users.ReopenAsync(book => book.AddAggregate<BrokenUser>());
        await users.Book.Admin.FinalizeUpgradeAsync();
        await users.SwitchedAsync();

        await users.ReopenAsync(book => book.AddHandlers(typeof(Handlers)).Setup.UseSeams(_ => new BookSeams { IsChecked = false }));

        Assert.False(await users.NameAsync("bob", "v-ann"));
    });

    [Fact]
    public void Snapshots_of_truncated_claims_are_erased() => Users.Run(BookLevels.V06, async users =>
    {
        for (var i = 0; i < 40; i++)
            await users.NameAsync($"u{i % 20}", $"v-{i}");
        await users.ReopenAsync();
        foreach (var some in Enumerable.Range(0, 4500).Chunk(100))
            await Task.WhenAll(some.Select(i => users.NameAsync($"filler{i % 300}", null)));
        await users.PassAsync(180_000);
        foreach (var partition in users.Book.Partitions)
            Assert.True((await users.Book.TruncateAsync(partition.Partition, partition.Head!.Value)).Value > 0);

        await users.Book.Admin.FinalizeUpgradeAsync();
        await users.SwitchedAsync();

        Assert.Empty(await users.SearchAsync(PlainName));
        Assert.Equal((true, false), (await users.NameAsync("ann", "v-1"), await users.NameAsync("bob", "v-39")));
    });

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    [InlineData(4)]
    public void Values_stay_unique_while_the_switch_is_interrupted_under_load(int seed) => Users.Run(BookLevels.V06, async users =>
    {
        var random = new Random(seed);
        for (var round = 0; round < 10; round++)
            await TradeAsync();
        var finalizing = users.Book.Admin.FinalizeUpgradeAsync().AsTask();
        var restarts = 0;
        for (var round = 0; await users.RecordAsync() != Users.Switched; round++)
        {
            Assert.InRange(round, 0, 300);
            await TradeAsync();
            await users.PassAsync(random.Next(finalizing.IsCompleted ? 20 << restarts : 500));
            if (!finalizing.IsCompleted || restarts == 6 || random.Next(2) == 0)
                continue;
            restarts++;
            await users.ReopenAsync();
        }
        await TradeAsync();

        Assert.Empty(await users.SearchAsync(PlainName));
        var count = await users.Book.Streams.ReadAllAsync().CountAsync();
        await users.ReopenAsync();
        Assert.Equal(count, await Enumerable.Range(0, 6).ToAsyncEnumerable()
            .SelectMany(user => users.Book.Streams.ReadAsync(new StreamId($"user/u{user}"))).CountAsync());
        Assert.Null(await users.FindViolationAsync());

        async Task TradeAsync()
        {
            await Task.WhenAll(Enumerable.Range(0, 12).Select(_ => (From: random.Next(2), To: random.Next(2, 6), Login: random.Next(7)))
                .Select(each => users.TrySendAsync(new Hand($"u{each.From}", $"u{each.To}", $"v-{each.Login}"))));
            var logins = new List<string?>();
            for (var user = 2; user < 6; user++)
                logins.Add(await users.LoginOfAsync($"u{user}"));
            Assert.Distinct(logins.OfType<string>());
        }
    }, seed);

    internal sealed record Rename(string User, string? Login);

    internal sealed record Hand(string From, string To, string Login);

    [EventType("users.named.v1")]
    internal sealed record Named(string? Login);

    [Aggregate("user")]
    internal sealed record User([Unique] string? Login)
    {
        public static User Create(Named e) => new(e.Login);

        public User Apply(Named e) => this with { Login = e.Login };
    }

    [Aggregate("user")]
    internal sealed record FreeUser(string? Login)
    {
        public static FreeUser Create(Named e) => new(e.Login);

        public FreeUser Apply(Named e) => this with { Login = e.Login };
    }

    [Aggregate("user")]
    internal sealed record BrokenUser([Unique] string? Login)
    {
        public static BrokenUser Create(Named e) => throw new InvalidOperationException($"{e.GetType().Name} is not supported.");
    }

    private static class Handlers
    {
        public static Decision Handle(Rename c, User? user) => Decision.Emit(new Named(c.Login));

        public static Decision Handle(Hand c, User? from, User? to) =>
            Decision.On(c.From).Emit(new Named(null)).On(c.To).Emit(new Named(c.Login));
    }

    /// <summary>A book of three partitions in simulated time.</summary>
    private sealed class Users(SimulatedScheduler scheduler)
    {
        public const string Switched = """{"format":1,"erasing":[]}""";

        private const int Partitions = 3;

        private readonly MemoryLedgerStore _ledgers = new() { Scheduler = scheduler };
        private readonly MemoryCoordinator _records = new() { Scheduler = scheduler };

        public Book Book { get; private set; } = null!;

        public static void Run(Version level, Func<Users, Task> test, int seed = 1)
        {
            var scheduler = new SimulatedScheduler(seed);
            var users = new Users(scheduler);
            scheduler.Run(async () =>
            {
                await users._records.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new(level)));
                await users.ReopenAsync();
                await test(users);
                await users.Book.DisposeAsync();
            });
        }

        public async Task ReopenAsync(Action<DaybookBuilder>? release = null)
        {
            if (Book is not null)
                await Book.DisposeAsync();
            var builder = new DaybookBuilder().UseScheduler(scheduler).UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records))
                .Configure(options => (options.Partitions, options.RecoveryPointEvery, options.CommandWindow) = (Partitions, 1000, 1000));
            (release ?? (book => book.AddHandlers(typeof(Handlers))))(builder);
            Book = await builder.OpenAsync(time: scheduler.Time);
        }

        public async Task<bool> NameAsync(string user, string? login) =>
            await Book.SendAsync(new Rename(user, login), new(scheduler.NewId())) is Outcome.Accepted;

        public async Task AppendAsync(string user, string login) => await Book.Streams.AppendAsync(
            StreamId.For("user", user), ExpectedVersion.Any, new[] { Book.Model.Codec.Encode(new Named(login)) }, new(scheduler.NewId()));

        /// <summary>A command may meet the restart of a partition.</summary>
        public async Task TrySendAsync(Hand command)
        {
            try
            {
                await Book.SendAsync(command, new(scheduler.NewId()));
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                await PassAsync(10);
            }
        }

        public async Task<string?> LoginOfAsync(string user) => (await Book.ReadAsync<User>(user)).State?.Login;

        public Task PassAsync(int milliseconds) => scheduler.DelayAsync(TimeSpan.FromMilliseconds(milliseconds), scheduler.Time, default);

        public async Task SwitchedAsync()
        {
            for (var looks = 0; looks < 600 && await RecordAsync() != Switched; looks++)
                await PassAsync(100);
            Assert.Equal(Switched, await RecordAsync());
        }

        public async Task<string?> RecordAsync() =>
            await _records.ReadAsync("features/hashed-claims") is { } record ? Encoding.UTF8.GetString(record.Value.Span) : null;

        public async Task<List<string>> ClaimsAsync() =>
            await Book.Checked.StreamsAsync("user.login", default).Select(claim => claim.Value).ToListAsync();

        public async Task<SortedSet<string>> SearchAsync(string text) =>
            (await (await new LeakSearch(text).InLedgersAsync(_ledgers)).InRecordsAsync(_records)).Places;

        public async Task<string?> FindViolationAsync()
        {
            await Book.DisposeAsync();
            return await JournalCheck.FindViolationAsync(_ledgers, _records, Partitions, scheduler, scheduler.Time);
        }
    }
}
