using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Tenants;
using Daybook.Reactions;
using Daybook.Servers;

namespace Daybook.Core.Tests.Removals;

/// <summary>What other commands, timers and errors have of a deleted aggregate.</summary>
[Slow]
public sealed class DeletedCopyTests
{
    private const int Secret = 7_654_325;
    private const string Digits = "7654325";

    private static readonly Join s_ann = new("ann", "ann@example.org", "red");
    private static readonly Join s_bob = new("bob", "bob@example.org", "red");
    private static readonly StreamId[] s_annOnly = [new("member/ann")];

    [Theory, InlineData(false), InlineData(true)]
    public void Results_that_may_come_from_it_go_and_all_others_stay(bool isTruncated) => ClubBook.Run(async club =>
    {
        Join[] others = [.. Enumerable.Range(0, 12).Select(i => new Join($"m{i}", $"m{i}@example.org", "blue"))];
        await club.AcceptAsync(club.Book, [s_ann, s_bob, new Reward("ann", Secret), .. others]);
        object[] own = [new Ask("ann"), new Tally("ann"), new Peek("bob", "ann"), new Peek("ann", "bob")];
        var sent = own.Concat(others.SelectMany(each => new object[] { new Ask(each.Member), new Tally(each.Member) }))
            .Select(command => (Command: command, Id: club.NewId())).ToList();
        foreach (var (command, id) in sent)
            Assert.NotNull(await ResultAsync(club, command, id));
        if (isTruncated)
            await TruncateAsync(club);

        await club.Book.Admin.DeleteAggregatesAsync(s_annOnly);

        foreach (var (command, id) in sent)
            Assert.Equal(own.Contains(command) ? null : "has 0", await ResultAsync(club, command, id));
        Assert.Empty(await club.SearchAsync(Digits));
        Assert.All(await club.Book.Streams.ReadAllAsync().ToListAsync(),
            each => Assert.NotEqual(true, each.Recorded.Metadata.Headers?.ContainsKey(ResultSources.Header)));
    }, book => book.AddHandlers(typeof(DeskHandlers)).Configure(options => options.CommandWindow = 1000));

    [Theory, InlineData(false), InlineData(true)]
    public void Rejection_loses_its_detail_if_it_has_looked_the_aggregate_up(bool redacts) => new Desk().Run(async club =>
    {
        await club.AcceptAsync(club.Book, s_ann, s_bob, new Join("cy", "cy@example.org", "red"), new Reward("ann", 77));
        (Vouch Command, CommandId Id)[] sent = [(new("bob", "ann"), club.NewId()), (new("bob", "cy"), club.NewId())];
        Assert.Equal(["too-few: ann has 77", "too-few: cy has 0"], await RejectionsAsync());

        if (redacts)
            await club.Book.Admin.RedactAsync(new RedactionRequest(s_annOnly[0], [2], [new("points", "0")], "Ticket"));
        else
            await club.Book.Admin.DeleteAggregatesAsync(s_annOnly);

        await club.ReopenAsync();
        Assert.Equal(["too-few: ", "too-few: cy has 0"], await RejectionsAsync());

        async Task<List<string>> RejectionsAsync() => await sent.ToAsyncEnumerable()
            .Select(async (each, token) => (Outcome.Rejected)await club.Book.SendAsync(each.Command, each.Id, null, token))
            .Select(rejected => $"{rejected.Reason}: {rejected.Detail}").ToListAsync();
    });

    [Fact]
    public void Timers_that_need_it_end_without_a_trace_and_those_that_do_not_still_fire() => new Desk().Run(async club =>
    {
        await club.AcceptAsync(club.North, s_ann, s_bob, new Pledge("bob", "ann", Secret), new Pledge("bob", "ann", Secret),
            new Greet("bob", "ann", 5, IsDue: false));
        await club.AcceptAsync(club.Book, s_ann, s_bob, new Pledge("bob", "ann", 2));

        await club.North.Admin.DeleteAggregatesAsync(s_annOnly);

        Assert.Empty(await club.SearchAsync(Digits));
        await club.ReopenAsync();
        await club.PassAsync(4000);
        Assert.Equal([5, -2], await ClubBook.PointsAsync("bob", club.North, club.Book));
        Assert.Empty((await club.North.RejectionsOfAsync<Member>("bob")).Commands);
    });

    [Theory, InlineData(false), InlineData(true)]
    public void Error_of_another_aggregates_letter_is_cleared_unless_it_is_another_tenants(bool ofTenant)
    {
        var desk = new Desk { MaxAttempts = 1, Then = GiveUp.DeadLetter };
        desk.Run(async club =>
        {
            IDaybook[] books = [club.North, club.Other, club.Book];
            foreach (var book in books)
                await club.AcceptAsync(book, s_ann, s_bob);
            await club.AcceptAsync(club.North, new Reward("ann", Secret));
            await club.PassAsync(1);
            desk.Work = async context =>
            {
                var read = context.Recorded.Metadata.Tenant is null ? club.North : context.Book;
                throw new IOException($"Ann has {(await read.ReadAsync<Member>("ann")).State!.Points}.");
            };
            foreach (var book in books)
                await club.AcceptAsync(book, new Reward("bob", 1));
            await club.PassAsync(1);

            if (ofTenant)
                await club.Book.Admin.DeleteTenantAsync("north");
            else
                await club.North.Admin.DeleteAggregatesAsync(s_annOnly);

            var errors = (await club.Book.DeadLetters.ListAsync()).Select(letter => letter.Error);
            Assert.Equal(["IOException: Ann has 0.", ErasedErrors.Text], errors.Distinct().Order(StringComparer.Ordinal));
            Assert.Empty(await club.SearchAsync(Digits));
        });
    }

    [Fact]
    public void Rows_and_letters_of_the_outbox_that_need_it_go()
    {
        var outbox = new MemoryOutbox();
        ClubBook.Run(async club =>
        {
            await club.AcceptAsync(club.North, s_ann, s_bob);
            await outbox.QueueAsync(club.North, new Give("ann", "nobody", Secret));
            await outbox.QueueAsync(club.North, new Give("bob", "nobody", 1));
            await club.PassAsync(5);
            await club.Book.Admin.SuspendTenantAsync("north");
            await outbox.QueueAsync(club.North, new Give("bob", "ann", Secret));
            await outbox.QueueAsync(club.North, new Reward("bob", 2));

            var report = await club.North.Admin.DeleteAggregatesAsync(s_annOnly);

            Assert.Equal(["Commands in the outbox: 1.", "Dead letters of the outbox: 1."], report.Removed);
            Assert.DoesNotContain(Digits, Assert.Single(outbox.Contents), StringComparison.Ordinal);
            Assert.Contains("not-found", Assert.Single(await club.Book.DeadLetters.ListAsync()).Error, StringComparison.Ordinal);
            Assert.Empty(await club.SearchAsync(Digits));
        }, outbox.AddTo);
    }

    /// <summary>Books hold these bytes, so a failure is never fixed here.</summary>
    [Fact]
    public void Sources_of_a_result_keep_their_form() =>
        Assert.Equal("f1a56eef329246a3a23bec783329f54e",
            ResultSources.TextOf([new Target(new("member/ann"), null!, false), new Target(new("a/1"), null!, false)]));

    private static async Task<object?> ResultAsync(ClubBook club, object command, CommandId id) =>
        Assert.IsType<Outcome.Accepted>(await club.Book.SendAsync(command, id)).Result;

    private static async Task TruncateAsync(ClubBook club)
    {
        await club.ReopenAsync();
        var ends = club.Book.Partitions.ToList();
        await Task.WhenAll(Enumerable.Range(0, 5000).Select(i => club.Book.SendAsync(new Reward($"nobody{i}", 1), club.NewId()).AsTask()));
        foreach (var status in ends)
        {
            club.Book.OwnerOf(status.Partition).DemandRecoveryPoint();
            await club.PassAsync(5);
            Assert.Equal(status.Head, await club.Book.TruncateAsync(status.Partition, status.Head!.Value));
        }
    }
}
