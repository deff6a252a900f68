using Daybook.Core.Tests.Transcripts;

namespace Daybook.Core.Tests.Transactions;

public sealed class LockGraphTests
{
    private const int Transfers = 10;
    private static readonly string[] s_accounts = ["amy", "abe", "bob", "ben", "cat", "cara"];

    [Fact]
    public async Task T10_no_random_lock_graph_is_a_deadlock()
    {
        for (var seed = 0; seed < Tier.Size(200, soak: 1000); seed++)
        {
            var (random, book) = (new Random(seed), new TranscriptBook());
            await book.StartAsync();
            for (var i = 0; i < Transfers; i++)
                await TranscriptCommands.RunAsync(book, $"post {string.Join(" +1 ", random.GetItems(s_accounts, 3).Distinct())} +1 as {i}");
            while (book.OnTheWay.Count > 0 || book.Owners.Any(owner => owner.InFlight.Count > 0))
                await StepAsync(book, random);
            Assert.True(book.Output.Count(line => line.Contains("accepted", StringComparison.Ordinal)) == Transfers,
                $"seed {seed}:\n{string.Join('\n', book.Output)}");
        }
    }

    private static async Task StepAsync(TranscriptBook book, Random random)
    {
        var writing = book.Owners.Where(owner => owner.InFlight.Count > 0).ToArray();
        var next = random.Next(book.OnTheWay.Count + writing.Length);
        if (next >= book.OnTheWay.Count)
        {
            await writing[next - book.OnTheWay.Count].FlushAsync(1);
            return;
        }
        var sent = book.OnTheWay[next];
        book.OnTheWay.RemoveAt(next);
        await book.DeliverAsync(sent);
    }
}
