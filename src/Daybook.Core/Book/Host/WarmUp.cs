using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Model;
using Daybook.Files;
using Daybook.Memory;
using Daybook.Projections;

namespace Daybook;

/// <summary>
/// Compiles the code of a takeover before one happens: opens a small separate book, runs a command, a transaction and a projection, closes
/// it and takes it over again. A cold process would compile all that while commands wait. A program without reflection skips it, since
/// it is compiled ahead of time or cannot build the small book.
/// </summary>
internal static class WarmUp
{
    /// <param name="keep">Keeps the small book in a folder; null to keep it in memory.</param>
    /// <param name="isSilo">Whether commands and messages travel as bytes, as they do between processes.</param>
    /// <param name="cancellationToken">Ends it.</param>
    public static async Task RunAsync(Action<DaybookBuilder, string>? keep, bool isSilo, CancellationToken cancellationToken)
    {
        if (TypeReflection.IsSupported)
            await TakeOverAsync(keep, isSilo, cancellationToken).ConfigureAwait(false);
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static async Task TakeOverAsync(Action<DaybookBuilder, string>? keep, bool isSilo, CancellationToken cancellationToken)
    {
        if (keep is null)
        {
            var (ledgers, coordinator) = (new MemoryLedgerStore(), new MemoryCoordinator());
            await OwnTwiceAsync(book => book.UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(coordinator)), isSilo,
                cancellationToken).ConfigureAwait(false);
            return;
        }
        var folder = Directory.CreateTempSubdirectory("daybook-rehearsal-");
        try
        {
            await OwnTwiceAsync(book => keep(book, folder.FullName), isSilo, cancellationToken).ConfigureAwait(false);
        }
        finally
        {
            folder.DeleteWithRetry();
        }
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static async Task OwnTwiceAsync(Action<DaybookBuilder> keep, bool isSilo, CancellationToken cancellationToken)
    {
        foreach (var owner in new[] { "first", "second" })
        {
            var builder = new DaybookBuilder().AddHandlers(typeof(Handlers)).AddProjection<Names, Part>()
                .Configure(options => (options.CommandWindow, options.SnapshotEvery) = (1_000, 2));
            builder.Setup.UseSeams(_ => new() { ObservedAs = null, Carry = isSilo ? (bytes, deliver) => deliver(bytes) : null });
            keep(builder);
            var book = await builder.OpenAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
            await using var closing = book.ConfigureAwait(false);
            var client = isSilo ? LoopbackNetwork.ClientOf(book) : book.Client;
            var moved = await SendAsync(client, owner, cancellationToken).ConfigureAwait(false);
            await book.Projections.WaitForAsync("rehearsed", moved.Position, cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>The second owner answers the first two commands from their records, and loads the parts from snapshots and
    /// events.</summary>
    private static async Task<Outcome.Accepted> SendAsync(BookClient book, string owner, CancellationToken cancellationToken)
    {
        await Send(new Open("a"), "a").ConfigureAwait(false);
        await Send(new Open("b"), "b").ConfigureAwait(false);
        await Send(new Open(owner), owner).ConfigureAwait(false);
        await Send(new Move("a", "b"), $"there, {owner}").ConfigureAwait(false);
        return await Send(new Move("b", "a"), $"back, {owner}").ConfigureAwait(false);

        async Task<Outcome.Accepted> Send<TCommand>(TCommand command, string id)
            where TCommand : notnull => (Outcome.Accepted)await book
            .SendAsync(command, CommandId.From(nameof(WarmUp), id), null, cancellationToken).ConfigureAwait(false);
    }

    private sealed record Open(string Part);

    private sealed record Move(string From, string To);

    [EventType("rehearsed.v1")]
    private sealed record Rehearsed(string Name);

    private sealed record Part(string Name)
    {
        public static Part Create(Rehearsed e) => new(e.Name);

        public Part Apply(Rehearsed e) => this with { Name = e.Name };
    }

    [Projection("rehearsed")]
    private sealed class Names : IDocumentProjection<Part>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [projected.Recorded.Stream.Value];

        public Part? Apply(string key, Part? document, ProjectedEvent projected) => new(key);
    }

    private static class Handlers
    {
        public static Decision Handle(Open c, Part? part) => part is null ? Decision.Emit(new Rehearsed(c.Part)) : Decision.Nothing;

        public static Decision Handle(Move c, Part from, Part to) =>
            Decision.On(c.From).Emit(new Rehearsed(to.Name)).On(c.To).Emit(new Rehearsed(from.Name));
    }
}
