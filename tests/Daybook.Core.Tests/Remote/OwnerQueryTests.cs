using Daybook.Core.Common;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Operations;
using Daybook.Core.Rpc;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Remote;

public sealed class OwnerQueryTests
{
    private static readonly PartitionId s_second = new(1);

    [Fact]
    public void Queries_keep_their_numbers_and_bytes()
    {
        Assert.Equal("080105", BytesOf(new TruncationQuery(s_second, new JournalOffset(5))));
        Assert.Equal("090101", BytesOf(new AgreementQuery(s_second, considers: true)));
        Assert.Equal("0E01", BytesOf(new StatusQuery(s_second)));
        Assert.Equal("0F01700106", BytesOf(new ResumeQuery("p", s_second, new JournalOffset(5))));
        Assert.Equal("1001", BytesOf(new LockWaitsQuery(s_second)));
        Assert.Equal("490105", BytesOf(new RejectedQuery(s_second, 5)));
        Assert.Equal($"6A01{new string('0', 32)}", BytesOf(new CommandQuery(s_second, default)));
        Assert.Equal("6B01010173008020E8070000000000000000000000",
            BytesOf(new CommandSearchQuery(s_second, new(SearchKind.Rejections, "s") { Time = default })));
        Assert.Equal($"74010173{new string('0', 32)}05", BytesOf(new KeptEventsQuery(s_second, new("s"), default, ticks: 5)));
        Assert.Equal("110100", BytesOf(new InDoubtQuery(s_second, asksAgain: false)));
        Assert.Equal("4A010170010172", BytesOf(new ChangePauseQuery(s_second, "p", pauses: true, "r")));
        Assert.Equal("4B01017005", BytesOf(new FollowPauseQuery(s_second, "p", 5)));
        Assert.Equal("4C01", BytesOf(new ListPausesQuery(s_second)));
        Assert.Equal("4D0101720105", BytesOf(new PreviewRewindQuery(s_second, "r", new(Offset: new JournalOffset(5)))));
        Assert.Equal($"4E01017205070106{new string('0', 32)}01",
            BytesOf(new RewindQuery(s_second, "r", new(5), new(7), [new(6, default)], RewindStep.Check)));
        Assert.Equal("57010101020301050000000000000000",
            BytesOf(new DecisionsQuery(s_second, [new(s_second, new(2), 3)], new(1, 5), isCopied: false)));
        Assert.Equal("4F010170016B", BytesOf(new ShowDocumentQuery(s_second, "p", "k")));

        var letter = new LetterAddress(s_second, "r", new StreamId("s"), new StreamVersion(2));
        Assert.Equal("5001010172", BytesOf(new DeadLettersQuery(s_second, "r")));
        Assert.Equal("5101017201730200000000000000", BytesOf(new ReplayLetterQuery(letter)));
        Assert.Equal("5201017201730200000000000000", BytesOf(new DropLetterQuery(letter)));
        Assert.Equal("53010172", BytesOf(new ParkedLettersQuery(s_second, "r")));
        Assert.Equal("5401017201730200000000000000", BytesOf(new ParkedLetterQuery(letter)));
        Assert.Equal("5601017201730200000000000000", BytesOf(new DropParkedQuery(letter)));
        Assert.Equal("55010172", BytesOf(new ParkedNotesQuery(s_second, "r")));
    }

    [Fact]
    public async Task Query_runs_in_the_process_that_owns_its_partition()
    {
        await using var books = await TwoProcesses.StartAsync(typeof(WalletHandlers), typeof(WalletHandlers));
        var partitions = books[0].Client.Partitions;

        var here = await partitions.QueryAsync(new StatusQuery(default), default);
        var there = await partitions.QueryAsync(new StatusQuery(s_second), default);

        Assert.Equal(default, Assert.Single(here.Partitions, status => status.IsOwned).Partition);
        Assert.Equal(s_second, Assert.Single(there.Partitions, status => status.IsOwned).Partition);
        Assert.Empty(await partitions.QueryAsync(new LockWaitsQuery(s_second), default));
    }

    [Fact]
    public async Task Latest_rejections_come_from_the_owner_newest_first()
    {
        await using var books = await TwoProcesses.StartAsync(typeof(WalletHandlers), typeof(WalletHandlers));
        var (wallet, ids) = (TwoProcesses.KeyIn(1, "wallet"), new List<Guid>());
        await books[1].Send(new Open(wallet, 100));
        for (var i = 0; i <= RejectedQuery.MaxCommands; i++)
        {
            await Task.WhenAll(Enumerable.Range(0, 9).Select(_ => books[1].Send(new Change(wallet, 0)).AsTask()));
            ids.Insert(0, (await books[1].Send(new Change(wallet, -1))).CommandId.Value);
        }

        var here = await books[1].Client.Partitions.QueryAsync(new RejectedQuery(s_second, 1000), default);
        var there = await books[0].Client.Partitions.QueryAsync(new RejectedQuery(s_second, 1000), default);

        Assert.Equal(ids[..^1], here.Commands.Select(command => command.Id));
        Assert.Equal(here.Commands.Select(command => command with { Aggregates = null, HasAllAggregates = false }), there.Commands);
        Assert.Equal(there.Commands.Take(1), (await RemoteAsync(5, null)).Commands);
        var first = await RemoteAsync(1000, RejectedFilter.All);
        var second = await RemoteAsync(1000, RejectedFilter.All with { Before = first.Next!.Value });
        Assert.Equal(ids, first.Commands.Concat(second.Commands).Select(command => command.Id));
        Assert.Equal($"wallet/{wallet}", Assert.Single(first.Commands[0].Aggregates!));
        Assert.Null(second.Next);
        Assert.Empty((await RemoteAsync(1000, RejectedFilter.All with { User = "amy" })).Commands);

        async Task<RejectedReport> RemoteAsync(int records, RejectedFilter? filter) =>
            await books[0].Client.Partitions.QueryAsync(new RejectedQuery(s_second, records) { Filter = filter }, default);
    }

    [Fact]
    public void Filtered_rejections_keep_their_bytes()
    {
        var filter = new RejectedFilter("u", new DateTimeOffset(1, TimeSpan.Zero), new DateTimeOffset(2, TimeSpan.Zero), 3);
        var query = new RejectedQuery(s_second, 5) { Filter = filter };
        var decoder = new RecordDecoder(Convert.FromHexString($"01{new string('0', 64)}0172000000017503610A620107"));

        var page = query.ReadResponse(ref decoder);

        Assert.Equal("490105000175010000000000000002000000000000000300000000000000", BytesOf(query));
        var found = Assert.Single(page.Commands);
        Assert.Equal("r u a,b True 7",
            $"{found.Reason} {found.User} {string.Join(',', found.Aggregates!)} {found.HasAllAggregates} {page.Next}");
    }

    private static string BytesOf(RpcRequest request)
    {
        const int FormatAndBook = 17;
        return Convert.ToHexString(RpcFrame.Of(request, Guid.Empty).AsSpan(FormatAndBook));
    }
}
