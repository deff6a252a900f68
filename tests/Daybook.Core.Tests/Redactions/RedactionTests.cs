using System.Text;
using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Expiry;
using Daybook.Servers;
using Daybook.Servers.Leaks;
using Daybook.Testing.Time;
using static Daybook.Core.Tests.Redactions.CardBook;

namespace Daybook.Core.Tests.Redactions;

[Slow]
public sealed class RedactionTests
{
    [Theory, InlineData(null), InlineData(""), InlineData("a \"replacement\" that is much longer than the card was, in Köln")]
    public async Task Value_leaves_every_place_and_versions_and_positions_stay(string? replacement)
    {
        await using var cards = await new CardBook().OpenAsync();
        var (id, expected) = (await cards.SpreadAsync(), replacement ?? "[redacted]");
        var before = await PlacesAsync();
        Assert.Equal(["Heads", "Journal", "dead-letters"], await cards.SearchAsync());

        await cards.Book.Admin.RedactAsync(Request with { Fields = [new("Card", replacement)] });

        for (var opening = 0; opening < 2; opening++, await cards.OpenAsync())
        {
            Assert.Empty(await cards.SearchAsync());
            Assert.Equal(before, await PlacesAsync());
            Assert.Equal(new Payer(expected, 13), (await cards.Book.ReadAsync<Payer>("ann")).State);
            Assert.Equal(new Payer(expected, 13), (await cards.Book.ReadAsync<Payer>("ann", new StreamVersion(4))).State);
            Assert.Equal(new Merchant($"last paid with {expected}"), (await cards.Book.ReadAsync<Merchant>("inn")).State);
            var retried = await cards.Book.SendAsync(new ChargeCard("ann", "inn", Card, 13), id);
            Assert.Equal(new CardSlip(expected), Assert.IsType<Outcome.Accepted>(retried).Result);
            var letter = Assert.Single(await cards.Book.DeadLetters.ListAsync());
            Assert.EndsWith($"the card {expected}.", letter.Error, StringComparison.Ordinal);
        }

        ValueTask<List<(StreamVersion, Position)>> PlacesAsync() =>
            cards.Book.Streams.ReadAsync(Request.Stream).Select(e => (e.Version, e.Position)).ToListAsync();
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Command_of_another_type_is_refused_under_the_id_of_an_erased_one(bool isDeleted)
    {
        await using var cards = await new CardBook().OpenAsync();
        var id = await cards.SpreadAsync();

        if (isDeleted)
            await cards.Book.Admin.DeleteAggregatesAsync([new StreamId("payer/ann"), new StreamId("merchant/inn")]);
        else
            await cards.Book.Admin.RedactAsync(Request);

        for (var opening = 0; opening < 2; opening++, await cards.OpenAsync())
        {
            var error = await Assert.ThrowsAsync<DaybookException>(() => cards.Book.SendAsync(new ShowCard("bob"), id).AsTask());
            Assert.Equal(ErrorCode.CommandIdReused, error.Code);
            Assert.Contains("belongs to the command 'ChargeCard'", error.Message, StringComparison.Ordinal);
            Assert.IsType<Outcome.Accepted>(await cards.Book.SendAsync(new ChargeCard("ann", "inn", Card, 13), id));
        }
    }

    [Fact]
    public async Task Redaction_is_recorded_once_for_each_copy_even_if_it_is_repeated()
    {
        await using var cards = await new CardBook().OpenAsync();
        await cards.SpreadAsync();

        await cards.Book.Admin.RedactAsync(Request);
        var again = await cards.Book.Admin.RedactAsync(Request with { Stream = new("merchant/inn") });

        Assert.Empty(again.Streams);
        Assert.Equal(["merchant/inn 1 /card=\"[redacted]\" PCI ada", "payer/ann 1 /card=\"[redacted]\" PCI ada"],
            (await cards.NoticesAsync()).Select(e => $"{e.Stream} {e.Version} /card={e.Fields["/card"]} {e.Reason} {e.User}").Order());
        Assert.Empty(await cards.Coordinator.ListAsync("removals"));
    }

    [Fact]
    public async Task Dry_run_shows_states_timers_and_what_stays_and_changes_nothing()
    {
        await using var cards = await new CardBook().OpenAsync();
        await cards.SpreadAsync();
        var other = await cards.Book.Send(new ChargeCard("bob", "inn", Card, 1));
        var before = await cards.BodyAsync("payer/ann");

        var report = await cards.Book.Admin.PreviewRedactionAsync(Request);
        var harmless = await cards.Book.Admin.PreviewRedactionAsync(Request with { Fields = [new("merchant", "x")] });

        Assert.Equal($"""
            payer/ann, version 1: /card
              The state changes: card.
              Commands of timers that change too: 1.
            merchant/inn, version 1: /card
              No state changes.
            Also changed: Results of commands: 6.
            Also changed: Rejections: 1.
            Also changed: Dead letters and parked events: 1.
            Not changed: Version 2 of 'merchant/inn' has an old value in a field that is not named.
            Not changed: Version 1 of 'payer/bob' has an old value in a field that is not named.
            Not changed: Version 2 of 'payer/bob' is a timer with an old value, which it sends if it is pending.
            Not changed: The stored state of 'payer/bob' has an old value.
            Not changed: The result of command {other.CommandId} has an old value.
            Doubtful, changed only on request: The result of command {other.CommandId}.
            Not reached: Earlier backups, exports and clones keep the data.
            Not reached: So may your logs and traces, and the stores' own logs, dead rows, standbys and freed disk blocks.
            Not reached: Other systems keep what these consumers have passed on: reaction 'fraud'.
            """, report.ToString());
        Assert.Equal((true, false), (report.ChangesState, harmless.ChangesState));
        Assert.Equal(before, await cards.BodyAsync("payer/ann"));
        Assert.Empty(await cards.NoticesAsync());
    }

    [Fact]
    public async Task Commands_continue_without_an_error_and_spread_the_value_no_further()
    {
        await using var cards = await new CardBook().OpenAsync();
        await cards.SpreadAsync();

        var redacting = cards.Book.Admin.RedactAsync(Request).AsTask();
        await Task.WhenAll(Enumerable.Range(0, 3).Select(async client =>
        {
            for (var round = 0; round < 1_000 && !redacting.IsCompleted; round++)
            {
                Assert.IsType<Outcome.Accepted>(await cards.Book.Send(new ShowCard("ann")));
                Assert.IsType<Outcome.Accepted>(await cards.Book.Send(new ChargeCard($"p{client}", "pub", "other", 1)));
                Assert.NotNull((await cards.Book.ReadAsync<Merchant>("inn")).State);
            }
        }));

        await redacting;
        Assert.Empty(await cards.SearchAsync());
    }

    [Fact]
    public async Task Power_cut_at_any_step_leaves_the_rest_to_the_next_owner()
    {
        for (var (step, isCut) = (1, true); isCut; step += Tier.Size(9, soak: 1))
        {
            await using var cards = new CardBook();
            var power = new PowerCut();
            await cards.OpenAsync(power.Over(cards.Ledgers), power.Over(cards.Coordinator));
            await cards.SpreadAsync();
            await cards.Book.EndTransactionsAsync(); // their last records must not count as steps
            power.At = step;
            await cards.Book.Client.Redactions.StartAsync(Request, () => Task.CompletedTask, default);
            await Wait.UntilAsync(async () => power.HasHappened || await IsDoneAsync(), "the redaction has ended, or the power is cut");
            isCut = power.HasHappened;

            await cards.OpenAsync();
            await cards.Book.Send(new ShowCard("ann"));
            cards.Book.Removals.Wake(); // saves the pause after a takeover, which the lives wait for
            await Wait.UntilAsync(IsDoneAsync, "the redaction is complete");

            Assert.True(await cards.SearchAsync() is [], $"Cut at step {step}: {string.Join(", ", await cards.SearchAsync())}");
            Assert.Equal(new Payer("[redacted]", 13), (await cards.Book.ReadAsync<Payer>("ann")).State);
            Assert.Equal(2, (await cards.NoticesAsync()).Count);

            async Task<bool> IsDoneAsync() => await cards.Coordinator.ListAsync("removals") is [];
        }
    }

    [Fact]
    public async Task Tenant_redacts_by_its_own_key_and_the_others_keep_the_value()
    {
        await using var cards = await new CardBook().OpenAsync();
        var (north, south) = (cards.Book.ForTenant("north"), cards.Book.ForTenant("south"));
        await cards.SpreadAsync(north);
        await cards.SpreadAsync(south);
        var blocked = Books.NewId();
        await south.SendAsync(new BlockCard("ann"), blocked);

        var report = await north.Admin.RedactAsync(Request);

        Assert.Equal(["payer/ann", "merchant/inn"], report.Streams.Select(each => each.Stream.Value));
        Assert.Equal("[redacted]", (await north.ReadAsync<Payer>("ann")).State!.Card);
        Assert.Equal(Card, (await south.ReadAsync<Payer>("ann")).State!.Card);
        Assert.Contains(Card, ((Outcome.Rejected)(await south.OutcomeOfAsync(blocked))!).Detail, StringComparison.Ordinal);
        await Assert.ThrowsAsync<DaybookException>(
            async () => await north.Admin.RedactAsync(Request with { Stream = new("payer/@tenant:south/ann") }));
        using (cards.Book.EnterTenant("south"))
            await cards.Book.Admin.RedactAsync(Request);
        Assert.Empty(await cards.SearchAsync());
    }

    [Fact]
    public async Task Paths_reach_nested_values_of_several_events_and_all_other_bytes_stay()
    {
        await using var cards = await new CardBook().OpenAsync();
        EventData[] events =
        [
            new("note",
                """{ "a.b": 1.50, "lines": [{"pin":"1","n":7}, {"pin":null}], "to": {"$type":"x","city":"Bonn","vip":true} }"""u8
                    .ToArray()),
            new("note", """{"lines":[{"pin":"2"}]}"""u8.ToArray()),
        ];
        await cards.Book.Streams.AppendAsync(new("raw/1"), ExpectedVersion.Any, events, Books.NewId());

        await cards.Book.Admin.RedactAsync(new(new("raw/1"), [1, 2], [new("lines.*.pin", "*"), new("to"), new("/a.b", "null")], "test"));

        Assert.Equal(
            """{ "a.b": null, "lines": [{"pin":"*","n":7}, {"pin":null}], "to": {"$type":"x","city":"[redacted]","vip":false} }""",
            await cards.BodyAsync("raw/1"));
        Assert.Equal("""{"lines":[{"pin":"*"}]}""", await cards.BodyAsync("raw/1", 2));
    }

    [Fact]
    public async Task Dead_letter_of_several_parts_is_redacted_and_can_be_replayed()
    {
        await using var cards = await new CardBook().OpenAsync();
        var huge = string.Concat(Enumerable.Repeat(Card, 3000));
        await cards.Book.Send(new ChargeCard("ann", "inn", huge, FraudCheck.Suspicious));
        await cards.Book.IdleAsync();
        Assert.NotEmpty(await cards.Book.DeadLetters.ListAsync());

        await cards.Book.Admin.RedactAsync(Request);

        Assert.Single(await cards.Coordinator.ListAsync("dead-letters"));
        var replayed = await cards.Book.DeadLetters.ReplayAsync("fraud", Request.Stream, new StreamVersion(1));
        Assert.Contains("the card [redacted].", replayed.Error, StringComparison.Ordinal);
        Assert.Empty(await cards.SearchAsync());
    }

    [Fact]
    public async Task Stopped_clock_of_a_test_holds_nothing_up()
    {
        await using var cards = await new CardBook { Time = new ManualTime() }.OpenAsync();
        await cards.Book.Send(new ChargeCard("ann", "inn", Card, 1));

        await cards.Book.Admin.RedactAsync(Request).AsTask().WaitAsync(Wait.Limit);

        Assert.Empty(await cards.SearchAsync());
    }

    [Fact]
    public async Task Timer_table_gets_the_new_command()
    {
        await using var cards = await new CardBook().OpenAsync();
        await cards.SpreadAsync();

        await cards.Book.Admin.RedactAsync(Request);

        var table = cards.Book.ReadModels.Opened().Sink.ReadModel(new TimerTable());
        var rows = await table.QueryAsync("q").Where(row => row.Value.Command is not null).ToListAsync();
        Assert.StartsWith("""{"payer":"ann","card":"[redacted]""", Encoding.UTF8.GetString(Assert.Single(rows).Value.Command!.Body),
            StringComparison.Ordinal);
    }
}
