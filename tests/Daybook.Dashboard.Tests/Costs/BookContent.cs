using Daybook.Core.Log;
using Daybook.Dashboard.Tests.Leaks;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Dashboard.Tests.Costs;

/// <summary>What the operations ask for is the oldest data of a book, and the same at each size. Everything else grows.</summary>
internal static class BookContent
{
    private const int Streams = 8000, StreamsOfTenant = 20, DeletedTenants = 30;

    public static async Task FillAsync(SizedBook book, int size)
    {
        await book.StartAsync(builder => builder.AddReaction<Removed>());
        await AddSoughtAsync(book);
        await book.Book.Streams.SubscribeAsync("unused").FirstAsync();
        await Parallel.ForAsync(0, size * Streams, new ParallelOptions { MaxDegreeOfParallelism = 100 }, async (i, _) =>
        {
            var tenant = i / StreamsOfTenant;
            await AcceptAsync(book.Book.ForTenant($"{(tenant % 2 == 0 ? 'a' : 'z')}{tenant}"), new Order($"{Guid.NewGuid()}", 1));
        });
        var records = new TenantRecords(book.Book.Storage.Value!.Coordinator);
        var deleted = new TenantRecord(TenantRecord.NewestFormat, DateTimeOffset.UnixEpoch) { Deletes = true };
        for (var i = 0; i < size * DeletedTenants; i++)
            await records.WriteAsync(deleted with { Tenant = $"gone{i}" }, default);
        await book.SettleAsync();
    }

    public static async Task<Outcome.Accepted> AcceptAsync(IDaybook book, object command) =>
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(command, new CommandId(Guid.NewGuid())));

    /// <summary>Parks the projection at an event that it can apply at the next attempt.</summary>
    public static async Task ParkAsync(SizedBook book)
    {
        var position = (await AcceptAsync(book.Book, new Order("unlucky", 13))).Position;
        (book.Values["position"], book.Values["partition"]) = ($"{position}", $"{position.Partition}");
        await Wait.UntilAsync(() => IsParked(book), "the projection is parked");
        book.Shop.Superstition.IsHeld = false;
    }

    public static bool IsParked(SizedBook book) => book.Book.Projections.Status.Any(status => status.ParkedAt is not null);

    private static async Task AddSoughtAsync(SizedBook book)
    {
        var (id, card) = (Guid.NewGuid(), new Method("creditCard", "4000123456789010", "none"));
        await book.Book.SendAsync(new Order("tea", 5), new CommandId(id), new CommandOptions { CorrelationId = "sought" });
        Assert.IsType<Outcome.Rejected>(await book.Shop.SendAsync(new Take("tea", 50)));
        object[] commands =
            [new Take("tea", 1), new Order("odd", 7), new OpenFirm("acme", card, null), new OpenPatron("ann", card, null, null, "Ann")];
        foreach (var command in commands)
            await AcceptAsync(book.Book, command);
        await AcceptAsync(book.Book.ForTenant("north"), new Order("tea", 5));
        (book.Values["command"], book.Values["time"]) = ($"{id}", $"{DateTime.UtcNow:O}");
        book.Values["id"] = $"{book.Book.Storage.Value!.Id}";
    }

    /// <summary>Leaves a dead letter.</summary>
    [Reaction("picky")]
    internal sealed class Picky : IReaction
    {
        public RetryPolicy Retry { get; } = new() { MaxAttempts = 1, Then = GiveUp.DeadLetter };

        public bool Concerns(ProjectedEvent projected) => projected.Body is Ordered { Pieces: 7 };

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            throw new InvalidOperationException("Seven pieces do not fit into a box.");
    }

    /// <summary>Runs only while the book is filled, so that it can be retired.</summary>
    [Reaction("removed")]
    private sealed class Removed : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is Taken;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }
}
