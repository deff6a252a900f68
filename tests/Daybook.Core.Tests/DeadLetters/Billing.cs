using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Servers;

namespace Daybook.Core.Tests.DeadLetters;

/// <summary>Fails as many attempts as a wallet has changed by. Then it opens a receipt: a wallet named by its id, whose limit is the
/// number of the attempt.</summary>
[Reaction(Name)]
internal sealed class Charge : IReaction
{
    public const string Name = "charge";

    public RetryPolicy Retry { get; } = new() { Then = GiveUp.DeadLetter };

    public bool Concerns(ProjectedEvent projected) => projected.Body is Changed;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        if (context.Attempt <= ((Changed)context.Event).By)
            throw new InvalidOperationException($"Declined in attempt {context.Attempt}.");
        await context.SendAsync(new Open($"{context.Id}", context.Attempt), cancellationToken: cancellationToken);
    }
}

/// <summary>The stores of a book with <see cref="Charge"/>, which can be opened again and again.</summary>
internal sealed class Billing
{
    private readonly MemoryLedgerStore _ledgers = new();

    public MemoryCoordinator Coordinator { get; } = new();

    public LogLines Log { get; } = new();

    public SkippingTime Time { get; } = new();

    public ProjectionOptions Options { get; init; } = new();

    public ValueTask<Book> OpenAsync() => OpenAsync(builder => builder.AddReaction<Charge>());

    /// <summary>Opens the book with other reactions.</summary>
    public ValueTask<Book> OpenAsync(Func<DaybookBuilder, DaybookBuilder> add) =>
        add(Books.Builder(_ledgers, Coordinator, options => options.Partitions = 2).ConfigureProjections(_ => Options))
            .OpenAsync(time: Time, logging: Log);

    public async Task<List<LetterEntry>> EntriesAsync() => await new LetterStore(Coordinator).ListAsync(default);
}

internal static class BillingExtensions
{
    /// <summary>Changes a wallet, and waits until the reaction has passed the event.</summary>
    /// <returns>Its dead letter; null if there is none.</returns>
    public static async Task<DeadLetter?> ChargeAsync(this Book book, string wallet, int failures)
    {
        await book.Insist(new Open(wallet, 100));
        var changed = (Outcome.Accepted)await book.Insist(new Change(wallet, failures));
        await book.Projections.WaitForAsync($"reaction:{Charge.Name}", changed.Position);
        var version = (await book.ReadAsync<Wallet>(wallet)).Version;
        var letters = await book.DeadLetters.ListAsync();
        return letters.SingleOrDefault(each => each.Stream.Value == $"wallet/{wallet}" && each.Version == version);
    }

    public static Task<ReplayResult> ReplayAsync(this Book book, DeadLetter? letter) =>
        book.DeadLetters.ReplayAsync(letter!.Reaction, letter.Stream, letter.Version).AsTask();

    public static Task<bool> DropAsync(this Book book, DeadLetter? letter) =>
        book.DeadLetters.DropAsync(letter!.Reaction, letter.Stream, letter.Version).AsTask();

    /// <summary>The attempt that had the effect; null if none did.</summary>
    public static async Task<int?> ReceiptOfAsync(this Book book, DeadLetter? letter) =>
        (await book.ReadAsync<Wallet>($"{letter!.Id}")).State?.Limit;

    public static int CountedLetters(this Book book) => book.Projections.Status.Sum(status => status.DeadLetters);
}
