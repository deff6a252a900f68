using System.Collections.Immutable;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Daybook.Core.Tests.Engine;
using Daybook.Testing.Clusters;
using Daybook.Testing.Scenarios;

namespace Daybook.Core.Tests.Commands;

/// <summary>A value that is stored or sent arrives as it was, or its command fails.</summary>
public sealed class SentValueTests
{
    private static readonly Pay s_lossy = new("a", Money.Of(25));

    private static readonly Dictionary<string, (object Value, string? Finding)> s_values = new()
    {
        ["private setter"] = (Box(Money.Of(25)), ".Value.Amount' comes back with another value. Make 'Money.Amount' an init property"),
        ["tuple"] = (Box((21, 4)), "Use a record instead of a tuple"),
        ["derived type"] = (Box<Method>(new Card(5)), "is a 'Card', but comes back as a 'Method'"),
        ["object"] = (Box<object>(25m), "comes back as a 'JsonElement'"),
        ["stack"] = (Box(new Stack<int>([1, 2])), ".Value[0]' comes back with another value"),
        ["in a dictionary"] = (Box(new Dictionary<string, Money> { ["a"] = Money.Of(1) }), "Make 'Money.Amount' an init property"),
        ["comparer"] = (Box(new HashSet<string>(StringComparer.OrdinalIgnoreCase)), "without its comparer"),
        ["half a pair"] = (Box("a\ud800"), "surrogate"),
        ["nothing lost"] = (Box(Money.Of(0)), null),
        ["another list"] = (Box<IReadOnlyList<int>>([1, 2]), null),
        ["lazy sequence"] = (Box(Enumerable.Range(0, 3).Select(i => new Card(i))), null),
        ["set of objects"] = (Box(Enumerable.Range(0, 20).Select(i => new Cached { Count = i }).ToImmutableHashSet()), null),
        ["cache"] = (Box(new Cached { Count = 2, Scratch = 1 }), null),
        ["bytes"] = (Box(new ReadOnlyMemory<byte>([1, 2, 3])[1..]), null),
        ["JSON"] = (Box(JsonElement.Parse("""{ "a": [1] }""")), null),
        ["times and links"] = (Box(Tuple.Create(DateTime.UnixEpoch, DateTimeOffset.UnixEpoch, new Uri("https://example.org"))), null),
    };

    public static TheoryData<string> Values => [.. s_values.Keys];

    [Theory, MemberData(nameof(Values))]
    public void Value_is_written_only_if_it_comes_back(string name)
    {
        var (value, finding) = s_values[name];
        var error = Record.Exception(() => new ValueCheck(value.GetType(), new JsonEventSerializer()).Write(value));
        if (finding is null)
            Assert.Null(error);
        else
            Assert.Contains(finding, error?.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Lossy_command_works_in_one_process_and_fails_wherever_it_is_serialized()
    {
        await using var book = await Builder().UseMemory().AddTimers().OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.Send(s_lossy));
        await ExpectAsync(ErrorCode.InvalidArgument, LoopbackNetwork.ClientOf(book).SendAsync(s_lossy, Books.NewId(), null, default));
        await ExpectAsync(ErrorCode.InvalidArgument,
            book.SendAsync("Pay", """{"fund":"a","sum":{"amount":25}}"""u8.ToArray(), Books.NewId()));
        await ExpectAsync(ErrorCode.HandlerFailed, book.Send(new PayLater("a")));
        await ExpectAsync(ErrorCode.HandlerFailed, book.Send(new PayQuoted("a")));
        Assert.Equal(new Fund(1, 25), (await book.ReadAsync<Fund>("a")).State);

        static async Task ExpectAsync(ErrorCode code, ValueTask<Outcome> sending)
        {
            var error = await Assert.ThrowsAsync<DaybookException>(async () => await sending);
            Assert.Equal(code, error.Code);
            Assert.Contains(".Amount'", error.Message, StringComparison.OrdinalIgnoreCase);
        }
    }

    [Theory]
    [InlineData("""{"fund":"a","sum":{"amount":25}}""", true)]
    [InlineData("""{"fund":"a","sum":{"amount":0}}""", false)]
    public void Body_of_a_request_may_not_lose_a_member(string json, bool isLost)
    {
        var body = Encoding.UTF8.GetBytes(json);
        var command = JsonSerializer.Deserialize<Pay>(json, JsonSerializerOptions.Web)!;
        Assert.Equal(isLost, UnsettableMembers.Loss(command, body, JsonSerializerOptions.Web.GetTypeInfo(typeof(Pay))) is not null);
    }

    [Fact]
    public async Task UnderFaults_finds_commands_and_states_that_cannot_be_sent()
    {
        var lossy = Scenario.For(book => Register(book)).When(s_lossy).Then("a", new Bought(1, 25));
        await lossy;
        Assert.Contains("'Pay.Sum.Amount'", (await Assert.ThrowsAsync<ScenarioException>(() => lossy.UnderFaults(1))).Message);
        var empty = Scenario.For(book => Register(book)).When(new Buy("a", 0)).Then("a", new Bought(0, 0));
        Assert.Contains("The state", (await Assert.ThrowsAsync<ScenarioException>(() => empty.UnderFaults(1))).Message);
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public void J7_value_that_cannot_be_sent_fails_only_its_command(bool isSpread) => SimulatedCluster.Run(1, Builder(), async cluster =>
    {
        var funds = Enumerable.Range(0, 6).Select(i => $"to{i}").ToArray();
        await cluster.SendAsync(new Buy("from", 100));
        foreach (var fund in funds)
            await cluster.SendAsync(new Buy(fund, 1));
        var book = await cluster.RestAsync();
        var (epochs, began, errors) = (book.Partitions.Select(p => p.Epoch).ToArray(), cluster.Time.GetUtcNow(), new List<string>());
        foreach (var fund in funds)
        {
            await TryAsync(new Shift("from", fund, 1, IsGarbled: true));
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Shift("from", fund, -1), cluster.NewId())); // empties the fund
            await TryAsync(new Shift("from", fund, 0));
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Buy(fund, 2), cluster.NewId()));
            Assert.Equal(2, (await book.ReadAsync<Fund>(fund)).State!.Shares);
        }
        Assert.Equal(epochs, book.Partitions.Select(p => p.Epoch));
        Assert.InRange(cluster.Time.GetUtcNow() - began, TimeSpan.Zero, TimeSpan.FromSeconds(20)); // simulated; no lock has timed out
        Assert.Contains(errors, error => error.StartsWith("The state of 'fund/to", StringComparison.Ordinal));
        Assert.Contains(errors, error => error.StartsWith("The events of 'fund/to", StringComparison.Ordinal));

        async Task TryAsync(Shift shift)
        {
            if (await Record.ExceptionAsync(async () => await book.SendAsync(shift, cluster.NewId())) is not { } error)
                return;
            Assert.Equal(ErrorCode.HandlerFailed, Assert.IsType<DaybookException>(error).Code);
            errors.Add(error.Message);
        }
    }, new ClusterSettings { IsSpread = isSpread, IsOrdered = false, LosesMessages = false, FaultEvery = Timeout.InfiniteTimeSpan });

    private static Boxed<T> Box<T>(T value) => new(value);

    private static DaybookBuilder Builder() => Register(new DaybookBuilder());

    private static DaybookBuilder Register(DaybookBuilder book) => book.AddHandlers(typeof(Handlers)).AddPreparation<Quotes>();

    public sealed record Boxed<T>(T Value);

    public record Method;

    public sealed record Card(int Limit) : Method;

    public sealed class Money
    {
        public decimal Amount { get; private set; }

        public static Money Of(decimal amount) => new() { Amount = amount };
    }

    public sealed class Cached
    {
        private int? _double;

        public int Count { get; init; }

        public int Twice => _double ??= Count * 2;

        [JsonIgnore]
        public int Scratch { get; init; }
    }

    [EventType("sent.bought")]
    public sealed record Bought(int Shares, decimal Cost, string? Note = null);

    public sealed record Fund(int Shares, decimal Cost)
    {
        public decimal Price => Cost / Shares;

        public static Fund Create(Bought e) => new(e.Shares, e.Cost);

        public Fund Apply(Bought e) => new(Shares + e.Shares, Cost + e.Cost);
    }

    public sealed record Buy(string Fund, int Shares);

    public sealed record Pay(string Fund, Money Sum);

    public sealed record PayLater(string Fund);

    public sealed record PayQuoted(string Fund);

    public sealed record Shift(string From, string To, int Shares, bool IsGarbled = false);

    public sealed class Quotes : IPrepare<PayQuoted, Money>
    {
        public ValueTask<Money> PrepareAsync(
            PayQuoted command, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
            new(Money.Of(25));
    }

    private static class Handlers
    {
        public static Decision Handle(Buy c, Fund? fund) => Decision.Emit(new Bought(c.Shares, 0));

        public static Decision Handle(Pay c, Fund? fund) => Decision.Emit(new Bought(1, c.Sum.Amount));

        public static Decision Handle(PayLater c, Fund? fund, CommandContext context) =>
            Decision.Emit(new Bought(1, 0)).Schedule(s_lossy, context.Time, "pay");

        public static Decision Handle(PayQuoted c, Fund? fund, [Prepared] Money quote) => Decision.Emit(new Bought(1, quote.Amount));

        public static Decision Handle(Shift c, Fund from, Fund to) =>
            Decision.On(c.From).Emit(new Bought(-c.Shares, 0)).On(c.To).Emit(new Bought(c.Shares, 0, c.IsGarbled ? "a\ud800" : null));
    }
}
