using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.CommandIds;

/// <summary>Retries of every age race with new commands, with the work on the index, and with failures and truncations.</summary>
public sealed class RetryStormTests
{
    private const int PerRound = 300;

    public static TheoryData<int> Seeds => Tier.Range(1, 40, sample: [1, 2]);

    [Theory, MemberData(nameof(Seeds))]
    public async Task J5_every_command_has_one_effect_and_one_outcome(int seed)
    {
        var (random, sent) = (new Random(seed), new List<Outcome>());
        await using var busy = new BusyBook { Options = o => o.CommandFilterBytes = seed % 2 * 1_000_000 };
        await busy.OpenAsync();
        await busy.Book.Insist(new Change("b", 1_000_000));
        for (var round = 0; round < Tier.Size(12, soak: 60); round++)
        {
            Outcome[] earlier = [.. sent.Count == 0 ? [] : random.GetItems([.. sent], 30)];
            var fresh = Task.WhenAll(Enumerable.Range(0, PerRound).Select(_ => SendAsync(busy.Book, NewId(random))));
            var retries = Task.WhenAll(earlier.Select(outcome => SendAsync(busy.Book, outcome.CommandId)));
            await DisturbAsync(busy, random.Next(4));
            Assert.Equal(earlier, await retries);
            sent.AddRange(await fresh);
        }
        await busy.Book.Insist(new Change("b", 0)); // the partition has an owner again
        Assert.Equal(sent.Count, await busy.Book.AmountOf("a"));
    }

    private static CommandId NewId(Random random)
    {
        var bytes = new byte[16];
        random.NextBytes(bytes);
        return new CommandId(new Guid(bytes));
    }

    private static Task<Outcome> SendAsync(Book book, CommandId id) =>
        id.Value.Variant % 4 == 0 ? book.Insist(new Move("b", "a", 1), id) : book.Insist(new Change("a", 1), id);

    private static async Task DisturbAsync(BusyBook busy, int how)
    {
        try
        {
            if (how == 0)
                busy.Book.StepDown(new DaybookException(ErrorCode.NotOwner, "It is taken over."));
            else if (how == 1)
                await busy.Book.TruncateAsync(default, new JournalOffset(long.MaxValue));
        }
        catch (DaybookException e) when (e.IsTransient || e.Code == ErrorCode.VersionMismatch)
        {
            // The last disturbance has not ended yet.
        }
    }
}
