using System.Text;
using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Subjects;
using Daybook.Core.Tests.Tenants;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;
using Daybook.Servers.Leaks;

namespace Daybook.Core.Tests.Removals;

/// <summary>Forgetting is a removal, which reaches what the key does not protect.</summary>
[Slow]
public sealed class ForgottenCopyTests
{
    private const string Secret = "Lives in Bonn";

    /// <summary>The secret in a form that neither a mask nor a search recognizes.</summary>
    private const string Quoted = "Lives+in+Bonn";

    private static readonly Join s_bob = new("bob", "bob@example.org", "red");
    private static readonly StreamId s_ann = new("member/ann");

    [Theory, InlineData(GiveUp.DeadLetter), InlineData(GiveUp.Park)]
    public void Error_that_quotes_a_personal_state_is_cleared(GiveUp then) => Quoting(then).Run(async club =>
    {
        await FailAsync(club);
        Assert.Contains(Quoted, await ErrorAsync(club), StringComparison.Ordinal);

        await club.Book.PersonalData.ForgetAsync(s_ann);

        Assert.Equal(ErasedErrors.Text, await ErrorAsync(club));
        Assert.Empty(await club.SearchAsync(Quoted));
    });

    [Theory, InlineData(GiveUp.DeadLetter, false), InlineData(GiveUp.Park, false), InlineData(GiveUp.Park, true)]
    public void Error_of_a_reaction_has_asterisks_for_the_text_of_a_personal_state_that_it_has_read(GiveUp then, bool together)
    {
        new Desk { MaxAttempts = 1, Then = then, Work = QuoteAsync }.Run(async club =>
        {
            await FailAsync(club);

            Assert.Contains("Cannot send ***.", await ErrorAsync(club), StringComparison.Ordinal);
            Assert.Empty(await club.SearchAsync(Secret));
        });

        async Task QuoteAsync(ReactionContext context)
        {
            var sheet = together
                ? (await context.Book.ReadTogetherAsync<Sheet, Member>("diary", "bob")).First
                : await context.Book.ReadAsync<Sheet>("diary");
            throw new IOException($"Cannot send {sheet.State!.Text}.");
        }
    }

    [Fact]
    public void Attempt_that_outlasts_the_erasure_does_not_store_what_it_has_read()
    {
        var desk = new Desk { MaxAttempts = 1, Then = GiveUp.DeadLetter };
        desk.Run(async club =>
        {
            desk.Work = async context =>
            {
                var sheet = await context.Book.ReadAsync<Sheet>("diary");
                await club.PassAsync(10);
                throw ErrorWith(sheet.State!.Text);
            };
            await FailAsync(club);

            await club.Book.PersonalData.ForgetAsync(s_ann);

            await club.PassAsync(10);
            Assert.Equal(ErasedErrors.Text, await ErrorAsync(club));
        });
    }

    [Fact]
    public void Reason_of_a_parked_event_is_cleared() => ClubBook.Run(async club =>
    {
        await FailAsync(club);
        await club.AcceptAsync(club.Book, new Reward("bob", 2));
        await foreach (var delivered in club.Book.Streams.SubscribeAsync("scores", new() { Types = ["club.scored"] }))
        {
            if (delivered.Deserialize() is Scored { Points: 2 })
                break;
            delivered.Park(Secret);
        }

        await club.Book.PersonalData.ForgetAsync(s_ann);

        Assert.Equal(ErasedErrors.Text, Assert.Single(await club.Book.Streams.ParkedAsync("scores")).Reason);
        Assert.Empty(await club.SearchAsync(Secret));
    });

    [Fact]
    public void Order_is_carried_out_without_its_caller() => Quoting(GiveUp.DeadLetter).Run(async club =>
    {
        await FailAsync(club);
        var order = new ForgettingPlan(s_ann.Value).ToOrder() with { Token = Guid.NewGuid() };
        await new RemovalStore(club.Book.Storage.Value!.Coordinator, club.Book.Client.Partitions.Map).TryPlaceAsync(order, default);

        await club.ReopenAsync();
        await club.PassAsync(5);

        Assert.Null((await club.Book.ReadAsync<Sheet>("diary")).State!.Text);
        Assert.Equal(ErasedErrors.Text, await ErrorAsync(club));
        Assert.Equal(4, await club.Book.Streams.ReadAllAsync().CountAsync(each => each.Recorded.Type == DataSubjectForgotten.Type));
        Assert.Empty(await club.Book.Client.Removals.ListAsync(default));
    });

    [Fact]
    public void Reaction_can_forget_and_is_not_restarted_for_it()
    {
        var desk = new Desk();
        desk.Run(async club =>
        {
            desk.Work = _ => club.Book.PersonalData.ForgetAsync(s_ann).AsTask();
            var epochs = club.Book.Partitions.Select(each => each.Epoch).ToList();

            await FailAsync(club);

            Assert.Equal(1, desk.Done);
            Assert.Equal(epochs, club.Book.Partitions.Select(each => each.Epoch));
        });
    }

    [Fact]
    public async Task Book_at_the_previous_level_forgets_and_stores_nothing_that_its_release_does_not_know()
    {
        var shop = new Shop();
        await shop.Coordinator.CreateAsync(BookKeys.Naming, NamingRecord.ToBytes(BookNaming.Exact, new StoredLevel(BookLevels.V06)));
        await using var book = await shop.OpenAsync(builder => builder.AddReaction<Mailer>());
        await book.Send(new Register("ann", Secret, "Ulm"));
        await book.Send(new Discount("ann", 5));
        await book.IdleAsync();
        Assert.Contains(Quoted, Assert.Single(await book.DeadLetters.ListAsync()).Error, StringComparison.Ordinal);

        await book.PersonalData.ForgetAsync(Shop.Ann);

        Assert.Equal(BookLevels.V06, book.Level.Value);
        Assert.Equal(ErasedErrors.Text, Assert.Single(await book.DeadLetters.ListAsync()).Error);
        Assert.Empty(await shop.Coordinator.ListAsync(BookKeys.RemovalProgress));
        Assert.Null(await shop.Coordinator.ReadAsync($"{BookKeys.FeatureCaches}/removal-mark"));
    }

    [Fact]
    public async Task Values_from_before_their_mark_are_redacted_for_that_subject_only()
    {
        var shop = new Shop();
        await using (var unmarked = await shop.OpenUnmarkedAsync())
        {
            await unmarked.Send(new RegisterOpenly("ann", Secret));
            await unmarked.Send(new RegisterOpenly("bob", "Bob"));
        }
        await using var book = await shop.OpenAsync();

        await book.PersonalData.ForgetAsync(Shop.Ann);

        Assert.Equal(new Customer("[redacted]", "[redacted]"), (await book.ReadAsync<Customer>("ann")).State);
        Assert.Equal(new Customer("Bob", "Bonn"), (await book.ReadAsync<Customer>("bob")).State);
        Assert.Empty((await new LeakSearch(Secret).InLedgersAsync(shop.Ledgers)).Places);
        await book.PersonalData.ForgetAsync(new StreamId("customer/bob"));
        Assert.Empty(await book.Admin.FindUnprotectedEventsAsync());
    }

    [Fact]
    public async Task Search_for_plain_values_records_where_it_has_found_any()
    {
        var shop = new Shop();
        await using (var unmarked = await shop.OpenUnmarkedAsync())
            await unmarked.Send(new RegisterOpenly("bob", Secret));
        PartitionId partition;
        await using (var first = await shop.OpenAsync())
        {
            partition = first.Client.Partitions.Map.Of(new StreamId("customer/bob"));
            for (var i = 0; i < 1100; i++)
                await first.Send(new Discount("bob", 1));
            await first.Send(new Register("ann", "Ann", "Bonn"));
            await first.PersonalData.ForgetAsync(Shop.Ann);
        }
        var record = await shop.Coordinator.ReadAsync($"checks/exposed/{partition}");
        Assert.Matches("""^{"format":1,"marks":"[0-9a-f]{16}","next":11\d\d,"spans":\[{"first":0,"next":\d{1,3}}]}$""",
            Encoding.UTF8.GetString(record!.Value.Span));
        await using var book = await shop.OpenAsync();

        await book.PersonalData.ForgetAsync(new StreamId("customer/bob"));

        Assert.Empty((await new LeakSearch(Secret).InLedgersAsync(shop.Ledgers)).Places);
    }

    [Fact]
    public void Search_reads_the_recorded_spans_and_the_new_records()
    {
        var known = new ExposedSpans(1, "", 900, [new(0, 10), new(500, 510)]);

        Assert.Equal([new(5, 10), new(500, 510), new(900, 950)], known.Within(5, 950));
        Assert.Equal([new(5, 800)], known.Within(5, 800));
    }

    [Fact]
    public void Wrong_id_or_scope_is_refused_unless_it_is_forced() => ClubBook.Run(async club =>
    {
        await club.AcceptAsync(club.North, new Note("diary", "ann", Secret));

        var refusal = await ClubBook.FailsAsync(ErrorCode.InvalidArgument, club.Book.PersonalData.ForgetAsync(s_ann).AsTask());

        Assert.StartsWith("The book has no data about this subject", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(await club.Keys.FindAsync([s_ann.Value]));
        var forced = await club.Book.PersonalData.ForgetAsync(s_ann, new RemovalOptions { Force = true });
        Assert.Contains(forced.Unreachable, each => each.StartsWith("Earlier backups of the keys", StringComparison.Ordinal));
        Assert.Equal(Secret, (await club.North.ReadAsync<Sheet>("diary")).State!.Text);
    });

    /// <summary>Books at level 0.7.0 hold these bytes, so a failure is never fixed here.</summary>
    [Fact]
    public void Order_keeps_its_id_and_content()
    {
        var order = new ForgettingPlan("member/ann").ToOrder();

        Assert.Equal(("forgetting-695fb711bcc88accbf2dbfce01df288e", "forgetting"), (order.Id, order.Kind));
        Assert.Equal("""{"subject":"member/ann"}""", order.Content);
    }

    private static IOException ErrorWith(string? text) => new(text?.Replace(' ', '+'));

    private static Desk Quoting(GiveUp then) => new()
    {
        MaxAttempts = 1, Then = then,
        Work = async context => throw ErrorWith((await context.Book.ReadAsync<Sheet>("diary")).State!.Text),
    };

    private static async Task FailAsync(ClubBook club)
    {
        await club.AcceptAsync(club.Book, new Note("diary", "ann", Secret), s_bob, new Reward("bob", 1));
        await club.PassAsync(2);
    }

    private static async Task<string> ErrorAsync(ClubBook club) => Assert.Single((await club.Book.DeadLetters.ListAsync())
        .Select(letter => letter.Error).Concat(club.Book.Projections.Status.Select(status => status.Error).OfType<string>()));

    [Reaction("mailer")]
    internal sealed class Mailer : IReaction
    {
        public RetryPolicy Retry { get; } = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Discounted;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            throw ErrorWith((await context.Book.ReadAsync<Customer>("ann", cancellationToken: cancellationToken)).State!.Name);
    }
}
