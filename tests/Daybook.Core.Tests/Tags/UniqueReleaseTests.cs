using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Subjects;
using Daybook.Testing.Releases;

namespace Daybook.Core.Tests.Tags;

/// <summary>Unique values in a book that several releases of an application open in turn.</summary>
public sealed class UniqueReleaseTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();
    private readonly MemorySubjectKeyStore _keys = new();

    [Fact]
    public async Task Values_of_earlier_releases_are_protected_from_the_opening_on()
    {
        await NameAsync<Plain>(("1", "Ann"));
        Assert.Equal("rejected accepted", await NameAsync<Exact>(("2", "Ann"), ("3", "Bob")));
        Assert.Equal("rejected", await NameAsync<Lower>(("4", "BOB")));
    }

    [Fact]
    public async Task Build_that_comes_back_finds_what_changed_without_it()
    {
        await NameAsync<Exact>(("1", "Ann"));
        await NameAsync<Plain>(("1", "Bea"));
        Assert.Equal("accepted rejected", await NameAsync<Exact>(("2", "Ann"), ("3", "Bea")));
    }

    [Fact]
    public async Task Invalid_value_of_an_earlier_release_may_stay_or_be_corrected()
    {
        await NameAsync<Plain>(("1", ""), ("2", "Ann\n"));
        Assert.Equal("accepted accepted accepted", await NameAsync<Exact>(("1", ""), ("1", "Bob"), ("2", null)));
    }

    [Fact]
    public async Task Property_that_throws_for_a_stored_state_does_not_lock_it()
    {
        await NameAsync<Plain>(("1", null));
        Assert.Equal("accepted", await NameAsync<Lower>(("1", "Bob")));
    }

    [Fact]
    public async Task Backfill_and_release_check_report_duplicates_and_invalid_values()
    {
        await NameAsync<Plain>(("1", "Ann"), ("2", "ANN"), ("3", ""), ("4", "Bob"));
        var failures = await StoredEvents.FoldAsync(builder => Place(builder).AddAggregate<Lower>());
        await using var book = await Place(new()).AddAggregate<Lower>().OpenAsync();
        var backfill = await book.Admin.BackfillUniqueValuesAsync();

        Assert.Equal([UniqueConflictKind.Duplicate, UniqueConflictKind.Invalid], backfill.Conflicts.Select(conflict => conflict.Kind));
        Assert.Equal(["user/1", "user/2"], new[] { backfill.Conflicts[0].Aggregate.Value, backfill.Conflicts[0].Other?.Value }.Order());
        Assert.Equal(backfill.Conflicts.Select(conflict => conflict.Message), failures.Select(failure => failure.Error));
        Assert.Equal(0, backfill.Claimed);
        Assert.Equal(4, await book.Streams.ReadAllAsync().CountAsync()); // claims are no events of the application
    }

    [Theory]
    [InlineData(2, false)]
    [InlineData(2, true)]
    [InlineData(9, false)]
    [InlineData(9, true)]
    public async Task Duplicate_value_stays_taken_until_its_last_owner_gives_it_up(int owners, bool backwards)
    {
        string[] users = [.. Enumerable.Range(1, owners).Select(i => $"u{(backwards ? owners - i : i)}")];
        await NameAsync<Plain>([.. users.Select(user => (user, (string?)"Ann"))]);
        await using var book = await Place(new()).AddAggregate<Exact>().OpenAsync();
        Assert.Equal(owners - 1, (await book.Admin.BackfillUniqueValuesAsync()).Conflicts.Count);

        foreach (var user in users)
        {
            Assert.IsType<Outcome.Rejected>(await NameAsync(book, "new", "Ann"));
            Assert.IsType<Outcome.Accepted>(await NameAsync(book, user, null));
        }

        Assert.IsType<Outcome.Accepted>(await NameAsync(book, "new", "Ann"));
        Assert.IsType<Outcome.Rejected>(await NameAsync(book, users[0], "Ann"));
    }

    [Theory]
    [InlineData("1", "2")]
    [InlineData("2", "1")]
    public async Task Duplicate_of_a_personal_value_stays_taken_under_a_hashed_name(string first, string second)
    {
        await NameAsync<Plain>(("1", "Ann"), ("2", "Ann"));
        await using var book = await Place(new()).AddAggregate<Personal>().OpenAsync();
        Assert.Single((await book.Admin.BackfillUniqueValuesAsync()).Conflicts);
        var proof = await book.PersonalData.EventsOfAsync(StreamId.For("user", first)).ToListAsync();
        Assert.DoesNotContain(proof, found => found.Recorded.Stream.Value.StartsWith("user.login/", StringComparison.Ordinal));

        Assert.IsType<Outcome.Accepted>(await NameAsync(book, first, "Bea"));
        Assert.IsType<Outcome.Rejected>(await NameAsync(book, "3", "Ann"));
        Assert.IsType<Outcome.Accepted>(await NameAsync(book, second, "Cat"));
        Assert.IsType<Outcome.Accepted>(await NameAsync(book, "3", "Ann"));
    }

    [Fact]
    public async Task Claim_in_clear_text_holds_before_any_backfill_and_shows_in_the_proof()
    {
        await _coordinator.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new(BookLevels.V06)));
        await NameAsync<Exact>(("1", "Ann"));
        var builder = Place(new()).AddAggregate<Personal>();
        builder.Setup.UseSeams(_ => new BookSeams { IsChecked = false });
        await using var book = await builder.OpenAsync();
        Assert.IsType<Outcome.Rejected>(await NameAsync(book, "2", "Ann"));
        var proof = await book.PersonalData.EventsOfAsync(StreamId.For("user", "1")).ToListAsync();
        Assert.Contains(proof, found => found is { Recorded.Stream.Value: "user.login/Ann", State: PersonalDataState.Plain });
    }

    [Fact]
    public async Task Claim_from_before_the_mark_holds_before_any_backfill()
    {
        await NameAsync<Exact>(("1", "Ann"));
        var builder = Place(new()).AddAggregate<Personal>();
        builder.Setup.UseSeams(_ => new BookSeams { IsChecked = false });
        await using var book = await builder.OpenAsync();
        Assert.IsType<Outcome.Rejected>(await NameAsync(book, "2", "Ann"));
    }

    [Fact]
    public async Task Forgotten_people_free_their_values_and_are_no_duplicates()
    {
        await using var book = await Place(new()).AddAggregate<Personal>().OpenAsync();
        foreach (var user in new[] { "1", "2", "3" })
        {
            Assert.IsType<Outcome.Accepted>(await NameAsync(book, user, "Ann"));
            Assert.Equal("Another 'user' has this Login.", Assert.IsType<Outcome.Rejected>(await NameAsync(book, "4", "Ann")).Detail);
            await book.PersonalData.ForgetAsync(StreamId.For("user", user));
        }
        Assert.Empty((await book.Admin.BackfillUniqueValuesAsync()).Conflicts);
    }

    private static ValueTask<Outcome> NameAsync(Book book, string user, string? name) => book.Streams.AppendAsync(
        StreamId.For("user", user), ExpectedVersion.Any,
        new[] { new EventData("users.named.v1", System.Text.Json.JsonSerializer.SerializeToUtf8Bytes(new { name })) }, Books.NewId());

    private async Task<string> NameAsync<TState>(params (string User, string? Name)[] names)
        where TState : class
    {
        await using var book = await Place(new()).AddAggregate<TState>().OpenAsync();
        var outcomes = new List<string>();
        foreach (var (user, name) in names)
            outcomes.Add(await NameAsync(book, user, name) is Outcome.Accepted ? "accepted" : "rejected");
        return string.Join(' ', outcomes);
    }

    private DaybookBuilder Place(DaybookBuilder builder) => builder
        .UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator)).UseSubjectKeys(_keys)
        .Configure(options => options.Partitions = 2);

    [EventType("users.named.v1")]
    internal sealed record Named(string? Name);

    [EventType("users.named.v1")]
    internal sealed record PersonallyNamed([PersonalData(Replacement = "(erased)")] string? Name);

    [Aggregate("user")]
    internal sealed record Plain(string? Name)
    {
        public static Plain Create(Named e) => new(e.Name);

        public Plain Apply(Named e) => this with { Name = e.Name };
    }

    [Aggregate("user")]
    internal sealed record Exact([Unique] string? Login)
    {
        public static Exact Create(Named e) => new(e.Name);

        public Exact Apply(Named e) => this with { Login = e.Name };
    }

    [Aggregate("user")]
    internal sealed record Lower(string? Name)
    {
        [Unique, System.Text.Json.Serialization.JsonIgnore]
        public string Login => Name!.ToLowerInvariant();

        public static Lower Create(Named e) => new(e.Name);

        public Lower Apply(Named e) => this with { Name = e.Name };
    }

    [Aggregate("user")]
    internal sealed record Personal([Unique] string Login)
    {
        public static Personal Create(PersonallyNamed e) => new(e.Name!);

        public Personal Apply(PersonallyNamed e) => this with { Login = e.Name! };
    }
}
