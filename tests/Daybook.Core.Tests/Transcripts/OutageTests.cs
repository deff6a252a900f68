using Daybook.Core.Partition;

namespace Daybook.Core.Tests.Transcripts;

/// <summary>Outages of a coordinator, driven by the commands of transcripts. They check what a transcript file cannot hold.</summary>
public sealed class OutageTests
{
    [Theory]
    [InlineData(9)]
    [InlineData(33)]
    [InlineData(540)]
    public async Task T11_coordinator_that_returns_unannounced_is_asked_within_four_seconds(int outageSeconds)
    {
        var book = await TranscriptCommands.RunAsync(new TranscriptBook(), "book amy=100 bob=50");
        await RunAsync(book, "post amy -30 bob +30 as 1", "until vote", "stop p0 losing", $"tick {outageSeconds}s");
        book.OnTheWay.Clear();
        await RunAsync(book, "start p0", "tick 4s");
        Assert.IsType<QueryMessage>(Assert.Single(book.OnTheWay).Input);
        await RunAsync(book, "deliver p1→p0 query", "deliver p0→p1 abort", "post bob +1 as 2", "durable p1");
        Assert.Contains(book.Output, line => line.StartsWith("2: accepted", StringComparison.Ordinal));
    }

    [Fact]
    public async Task T11_transaction_is_not_reported_in_doubt_since_the_vote_of_one_that_has_ended()
    {
        var book = await TranscriptCommands.RunAsync(new TranscriptBook(), "book amy=100 bob=50");
        var (participant, voted) = (book.Running(new PartitionId(1)), book.Now);
        await RunAsync(book, "post amy -30 bob +30 as 1", "until vote", "tick 1s");
        Assert.Equal(voted, participant.InDoubtSince);
        await RunAsync(book, "rest", "tick 60s", "post amy -30 bob +30 as 2", "deliver p0→p1 lock");
        Assert.Equal(0, participant.InDoubtSince);
    }

    private static async Task RunAsync(TranscriptBook book, params string[] commands)
    {
        foreach (var command in commands)
            await TranscriptCommands.RunAsync(book, command);
    }
}
