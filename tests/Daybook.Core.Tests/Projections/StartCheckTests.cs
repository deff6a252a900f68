using System.Text.Json;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.States;
using Daybook.Core.Tests.Upgrading;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Reactions;
using static Daybook.Core.Tests.States.ChangedFoldTests;

namespace Daybook.Core.Tests.Projections;

/// <summary>A consumer that an upcast leaves without its events is refused when a process starts.</summary>
public sealed class StartCheckTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    [Fact]
    public async Task Consumer_of_the_old_type_alone_is_refused_until_it_is_accepted()
    {
        await ExpectRefusalAsync(() => Upcasting().AddProjection<Matching, Score>(), "Projection matching");
        await ExpectRefusalAsync(() => Upcasting().AddProjection<Filtering, Score>(), "Projection filtering");
        await ExpectRefusalAsync(() => Upcasting().AddReaction<Delegating>().AddReaction<Deserializing>(), "delegating");
    }

    [Fact]
    public Task Reaction_that_still_selects_the_old_type_is_refused() =>
        ExpectRefusalAsync(() => Upcasting().AddReaction<HalfChanged>(), "half");

    [Fact]
    public async Task Reaction_whose_set_of_types_has_only_the_old_one_is_refused()
    {
        await ExpectRefusalAsync(() => Upcasting().AddReaction<Listing>(), "listing");
        await ExpectRefusalAsync(() => Upcasting().AddReaction<HalfListing>(), "half_listing");
        Assert.Null(await FailureAsync(Upcasting().AddReaction<ListingBoth>()));
    }

    [Fact]
    public async Task Consumer_of_an_interface_that_the_new_type_lacks_is_refused_before_anything_is_recorded()
    {
        var refused = await Refused.OpeningAsync(Builder().AddUpcast<Audited, Scored>(_ => new(1)).AddReaction<Auditing>());

        Assert.Contains($"handles '{typeof(Audited)}'", refused.Message, StringComparison.Ordinal);
        Assert.Empty(await _records.ListAsync("shapes"));
    }

    [Fact]
    public async Task Consumers_that_get_what_they_need_are_admitted()
    {
        Assert.Null(await FailureAsync(Builder().AddProjection<Matching, Score>()));
        Assert.Null(await FailureAsync(Builder().AddUpcast<OldScored, OldScored>(old => old).AddProjection<Matching, Score>()));
        Assert.Null(await FailureAsync(Builder().AddUpcast<OldScored, object>(old => old).AddProjection<Matching, Score>()));
        Assert.Null(await FailureAsync(Upcasting().AddProjection<HandlingBoth, Score>().AddReaction<Deserializing>()));
    }

    [Fact]
    public async Task Standby_fails_while_another_process_owns_the_book_and_leaves_it_to_the_next()
    {
        var owner = await Builder().OpenAsync();
        await using var standby = Upcasting().AddProjection<Misspelled, Score>().Start();

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await standby.ReadyAsync());
        await owner.DisposeAsync();
        await using var next = await Builder().OpenAsync();

        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        Assert.IsType<Outcome.Accepted>(await next.Send(new Add<string>("a", 1)));
        Assert.DoesNotContain(standby.Partitions, partition => partition.IsOwned);
    }

    private static async Task ExpectRefusalAsync(Func<DaybookBuilder> release, string consumer)
    {
        var message = (await Refused.OpeningAsync(release())).Message;
        Assert.All([consumer, $"handles '{typeof(OldScored)}'", $"reads it as '{typeof(Scored)}'"],
            text => Assert.Contains(text, message, StringComparison.Ordinal));
        var call = Names.Releases.Acceptance().Match(message).Groups;
        Assert.Null(await FailureAsync(release().AcceptShape(call[1].Value, call[2].Value)));
    }

    private static Task<Exception?> FailureAsync(DaybookBuilder builder) => Record.ExceptionAsync(() => Names.Releases.RunAsync(builder));

    private static bool Is<T>(ProjectedEvent projected) => projected.Body is T;

    private DaybookBuilder Builder() => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records))
        .AddHandlers(typeof(CellHandlers<string>)).Configure(o => o.Partitions = 2);

    private DaybookBuilder Upcasting() => Builder().AddUpcast<OldScored, Scored>(old => new(old.Hits));

    internal interface IAudited;

    [EventType("start.audited")]
    internal sealed record Audited : IAudited;

    [Reaction("auditing")]
    private sealed class Auditing : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is IAudited;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }

    [Reaction("half")]
    private sealed class HalfChanged : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => projected.Body is OldScored;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            context.Event is Scored ? default : throw new InvalidCastException();
    }

    [Reaction("listing")]
    private sealed class Listing : IReaction
    {
        private static readonly HashSet<Type> s_types = [typeof(OldScored)];

        public bool Concerns(ProjectedEvent projected) => s_types.Contains(projected.Body.GetType());

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }

    [Reaction("half_listing")]
    private sealed class HalfListing : IReaction
    {
        private readonly Type[] _types = [typeof(OldScored)];

        public bool Concerns(ProjectedEvent projected) => _types.Any(type => type.IsInstanceOfType(projected.Body));

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            context.Event is Scored ? default : throw new InvalidCastException();
    }

    [Reaction("listing_both")]
    private sealed class ListingBoth : IReaction
    {
        private static readonly HashSet<Type> s_types = [typeof(OldScored), typeof(Scored)];

        public bool Concerns(ProjectedEvent projected) => s_types.Contains(projected.Body.GetType());

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }

    private abstract class Counting : IDocumentProjection<Score>
    {
        public abstract IEnumerable<string> KeysOf(ProjectedEvent projected);

        public Score Apply(string key, Score? document, ProjectedEvent projected) => new(1);
    }

    [Projection("matching")]
    private sealed class Matching : Counting
    {
        public override IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is OldScored ? ["all"] : [];
    }

    [Projection("misspelled", Types = ["fold.scord.v1"])]
    private sealed class Misspelled : Counting
    {
        public override IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];
    }

    [Projection("filtering")]
    private sealed class Filtering : Counting
    {
        public override IEnumerable<string> KeysOf(ProjectedEvent projected) =>
            new[] { projected.Body }.OfType<OldScored>().Any() ? ["all"] : [];
    }

    [Projection("both")]
    private sealed class HandlingBoth : Counting
    {
        public override IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is OldScored or Scored ? ["all"] : [];
    }

    [Reaction("delegating")]
    private sealed class Delegating : IReaction
    {
        public bool Concerns(ProjectedEvent projected) => Is<OldScored>(projected);

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }

    [Reaction("deserializing")]
    private sealed class Deserializing : IReaction
    {
        public bool Concerns(ProjectedEvent projected) =>
            projected.Recorded.Type == "fold.scored.v1" && JsonSerializer.Deserialize<OldScored>(projected.Recorded.Data.Span)!.Hits > 0;

        public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) => default;
    }
}
