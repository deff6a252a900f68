using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>A reaction, outlet or named subscription, and how far it is in one partition.</summary>
/// <param name="Name">Its name with its prefix, which a <see cref="RemovalCaller"/> has too.</param>
/// <param name="Label">What messages call it.</param>
/// <param name="CountAsync">Counts the events that it would get.</param>
/// <param name="LookAsync">Returns the first record that it has not finished, and why it cannot continue, if it cannot.</param>
internal sealed record Backlog(
    string Name, string Label, Func<List<RecordedEvent>, CancellationToken, ValueTask<int>> CountAsync,
    Func<CancellationToken, ValueTask<(JournalOffset Next, string? Halt)>> LookAsync)
{
    private const string SubscriptionPrefix = "subscription:";

    /// <summary>Whether a delivery in one partition can hold up its deliveries in the others.</summary>
    public bool SpansPartitions { get; init; }

    public static string NameOfSubscription(string name) => SubscriptionPrefix + name;

    /// <returns>Empty for another kind of consumer.</returns>
    public static string SubscriptionOf(string consumer) =>
        consumer.StartsWith(SubscriptionPrefix, StringComparison.Ordinal) ? consumer[SubscriptionPrefix.Length..] : "";

    /// <summary>Those that run here, and those that only have progress in the book.</summary>
    public static async ValueTask<List<Backlog>> ListAsync(Book book, PartitionId partition, CancellationToken cancellationToken)
    {
        var subscriptions = await book.Running.Registry.SubscriptionsAsync(cancellationToken).ConfigureAwait(false);
        List<Backlog> all = [.. subscriptions.Where(each => each.NextIn(partition) is not null).Select(each => Of(book, each, partition))];
        if (book.Running.Progress.Switch.IsOff) // the work of a separated copy belongs to the original
            return all;
        var open = book.Running.Sets.SelectMany(set => set.Models.Opening.Value?.Projections ?? []).ToList();
        var recorded = await book.Running.Registry.ReactionsInAsync(partition, cancellationToken).ConfigureAwait(false);
        var names = open.Where(each => each.Kind.Has(ConsumerTraits.HoldsSuspension)).Select(each => each.Writer.Projection.Name)
            .Union(recorded)
            .Except([FailedTimers.Id.Name, TimerWriter.Identity.Name]);
        all.AddRange(names.Select(name => Of(book, name, open.Find(each => each.Writer.Projection.Name == name), partition)));
        return all;
    }

    private static Backlog Of(Book book, string name, OpenProjection? open, PartitionId partition)
    {
        var id = open?.Writer.Projection ?? new ProjectionId(name, 1);
        var label = open?.Kind == ConsumerKind.Outlet ? $"Outlet '{id.PlainName}'" : id.Label;
        return new(name, label, CountAsync, LookAsync) { SpansPartitions = open?.Writer is SideEffect { InOrder: true } };

        ValueTask<int> CountAsync(List<RecordedEvent> events, CancellationToken token) =>
            (open?.Writer as RegisteredReaction)?.Runs.GetValueOrDefault(partition) is { } run ? run.CountAsync(events, token)
            : new(events.Count((open?.Audience ?? EventAudience.Default).Gets));

        async ValueTask<(JournalOffset, string?)> LookAsync(CancellationToken token)
        {
            var status = open is null ? null : book.Running.StatusOf(id, partition).FirstOrDefault();
            if (status is { State: ProjectionState.Running or ProjectionState.CatchingUp })
                return (status.Checkpoint, null);
            var stored = await book.Running.Registry.ProgressOfAsync(name, partition, token).ConfigureAwait(false);
            var next = open is null && stored is null or { IsRetired: true } ? long.MaxValue
                : Math.Max(stored?.Next.Value ?? 0, status?.Checkpoint.Value ?? 0);
            return (new(next), open is null ? "is not registered" : status?.State switch
            {
                ProjectionState.Parked => "is parked",
                ProjectionState.Paused => "is paused",
                _ => null,
            });
        }
    }

    private static Backlog Of(Book book, StoredSubscription subscription, PartitionId partition)
    {
        var (name, _) = subscription;
        var filter = subscription.Filter;
        var types = filter?.Types is { } named ? book.Model.Codec.Versions.Expand(named.ToHashSet(StringComparer.Ordinal)) : null;
        var label = $"Subscription '{name}'{(filter?.Tenant is { } tenant ? $" of tenant '{tenant}'" : "")}";
        return new(NameOfSubscription(name), label, (events, _) => new(events.Count(Gets)), LookAsync)
        {
            SpansPartitions = true,
        };

        bool Gets(RecordedEvent recorded) => (types?.Contains(recorded.Type) ?? !EngineEvents.Has(recorded.Type))
            && (filter?.Tenant is null || TenantScope.Named(filter.Tenant).Contains(recorded.Stream))
            && (recorded.Tags ?? [recorded.Stream.Value])
                .Any(each => each.StartsWith(filter?.StreamPrefix ?? "", StringComparison.Ordinal));

        async ValueTask<(JournalOffset, string?)> LookAsync(CancellationToken token)
        {
            if (await book.Running.Registry.FindSubscriptionAsync(name, token).ConfigureAwait(false) is not { } now)
                return (new(long.MaxValue), null);
            var halt = now.State.Members.Count == 0 ? $"has no subscriber (start one, or run 'daybook subscriptions retire {name}')" : null;
            return (now.NextIn(partition) ?? new(long.MaxValue), halt);
        }
    }
}
