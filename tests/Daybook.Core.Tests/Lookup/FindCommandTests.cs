using System.Text.Json;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Remote;
using Daybook.Core.Tests.Summaries;

namespace Daybook.Core.Tests.Lookup;

public sealed class FindCommandTests
{
    private static readonly CommandOptions s_options = new CommandOptions { User = "amy", CorrelationId = "c", CausationId = "m" }
        .With("channel", "web");

    [Fact]
    public async Task Every_outcome_has_its_time_type_aggregates_and_user_from_any_process()
    {
        await using var books = await TwoProcesses.StartAsync(typeof(WalletHandlers), typeof(WalletHandlers));
        var (a, b, began) = (TwoProcesses.KeyIn(0, "wallet"), TwoProcesses.KeyIn(1, "wallet"), DateTimeOffset.UtcNow);
        foreach (var command in new object[] { new Open(a, 100), new Open(b, 100), new Change(b, 5) })
            await books[0].Insist(command);
        (object Command, ExpectedVersion Version, string Expected)[] cases =
        [
            (new Move(b, a, 2), ExpectedVersion.Any, $"Accepted Move wallet/{b},wallet/{a}"),
            (new Move(a, b, 50), ExpectedVersion.Any, $"Rejected Move wallet/{a},wallet/{b}"),
            (new Change(b, 1), ExpectedVersion.NoStream, $"Conflict Change wallet/{b}"),
        ];
        foreach (var (command, version, expected) in cases)
        {
            var outcome = await books[0].SendAsync(command, Books.NewId(), s_options with { ExpectedVersion = version });
            foreach (var book in new[] { books[0], books[1] })
            {
                var found = (await book.FindCommandAsync(outcome.CommandId))!;
                Assert.Equal(expected, $"{found.Outcome.GetType().Name} {found.Type} {string.Join(',', found.Aggregates)}");
                Assert.Equal((outcome, true, "amy", "c", "m"),
                    (found.Outcome, found.HasAllAggregates, found.User, found.CorrelationId, found.CausationId));
                Assert.Equal(new Dictionary<string, string> { ["channel"] = "web" }, found.Headers);
                Assert.InRange(found.Time, began, DateTimeOffset.UtcNow);
                Assert.Equal(found.Aggregates, JsonSerializer.Deserialize<CommandRecord>(JsonSerializer.Serialize(found))!.Aggregates);
            }
        }
        Assert.Equal(2, (await books[0].RejectionsOfAsync<Wallet>(b)).Commands.Count);
        Assert.Null(await books[0].FindCommandAsync(Books.NewId()));
    }

    [Fact]
    public async Task Participant_of_an_old_transaction_is_found_in_a_long_journal()
    {
        await using var book = await new SummaryBed().OpenAsync(partitions: 2);
        var (a, b) = (TwoProcesses.KeyIn(0, "wallet"), TwoProcesses.KeyIn(1, "wallet"));
        foreach (var command in new object[] { new Open(a, 100), new Open(b, 100), new Change(a, 5) })
            await book.Send(command);
        await SummaryBed.SellAsync(book, 12_000);
        var moved = await book.Send(new Move(a, b, 1));
        await SummaryBed.SellAsync(book, 12_000);

        var found = await book.FindCommandAsync(moved.CommandId);

        Assert.Equal([$"wallet/{a}", $"wallet/{b}"], found!.Aggregates.Select(stream => stream.Value));
        Assert.True(found.HasAllAggregates);
    }

    [Fact]
    public async Task Headers_cannot_forge_the_user_the_type_or_the_aggregates()
    {
        await using var book = await Books.OpenAsync();
        var forged = new CommandOptions().With("daybook.user", "boss").With("daybook.command", "Other").With("daybook.streams", "wallet/x");

        var accepted = await book.FindCommandAsync((await book.SendAsync(new Open("a", 1), Books.NewId(), forged)).CommandId);
        var rejected = await book.FindCommandAsync(
            (await book.SendAsync(new Open("a", 1), Books.NewId(), forged with { User = "amy" })).CommandId);

        Assert.Equal((null, "Open", "wallet/a"), (accepted!.User, accepted.Type, Assert.Single(accepted.Aggregates).Value));
        Assert.Equal(("amy", "Open", "wallet/a"), (rejected!.User, rejected.Type, Assert.Single(rejected.Aggregates).Value));
        var stored = await book.Streams.ReadAsync(new StreamId("wallet/a")).SingleAsync();
        Assert.DoesNotContain("daybook.user", stored.Metadata.Headers!.Keys);
        Assert.Empty((await book.RejectionsOfAsync<Wallet>("x")).Commands);
    }

    [Fact]
    public async Task Accepted_record_gets_no_header_and_a_rejection_only_ordinary_ones()
    {
        await using var book = await Books.OpenAsync(options: options => options.Partitions = 1);
        await book.Send(new Open("a", 1));
        await book.Send(new Open("a", 1));

        var entries = await book.OwnerOf(default).Journal.ReadAsync(default, new JournalOffset(2), default).ToListAsync();

        Assert.Equal(16 + 8 + 1 + 8, entries[0].RecordAt(new JournalOffset(0)).Command.Bytes.Length);
        Assert.Equal(new Dictionary<string, string> { ["daybook.command"] = "Open", ["daybook.streams"] = "wallet/a" },
            entries[1].RecordAt(new JournalOffset(1)).Command.Metadata().Headers);
        Assert.Equal(3, EntryFormat.Least(entries[1].Features).Number);
    }

    [Fact]
    public async Task Tenant_finds_only_its_own_commands_under_its_own_names()
    {
        await using var book = await Books.OpenAsync();
        var (north, south, id) = (book.ForTenant("north"), book.ForTenant("south"), Books.NewId());
        var rejected = await north.SendAsync(new Move("a", "b", 1), id);

        var found = await north.FindCommandAsync(id, new StreamId("wallet/a"));

        Assert.Equal((rejected, "north", "wallet/a,wallet/b"), (found!.Outcome, found.Tenant, string.Join(',', found.Aggregates)));
        Assert.Equal(id.InScopeOf("north"), Assert.Single((await north.RejectionsOfAsync<Wallet>("b")).Commands).Outcome.CommandId);
        Assert.Null(await south.FindCommandAsync(id));
        Assert.Empty((await south.RejectionsOfAsync<Wallet>("b")).Commands);
        Assert.Empty((await book.RejectionsOfAsync<Wallet>("b")).Commands);
        await Assert.ThrowsAsync<DaybookException>(() => south.RejectionsOfAsync(new StreamId("wallet/@tenant:north/b")).AsTask());
        using var entered = book.EnterTenant("north");
        Assert.Single((await book.RejectionsOfAsync(new StreamId("wallet/b"))).Commands);
    }
}
