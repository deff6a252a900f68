using System.Collections.Concurrent;
using Daybook.Core.Model;
using Daybook.Core.Modeling;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>
/// Writes the missing claims of unique values while the book is in use. It locks no aggregate: if a value changes before its claim is
/// written, the claim does not count, because its owner no longer has the value.
/// </summary>
internal sealed class ClaimBackfill(CheckedBook book)
{
    private const int AtOnce = 64;

    private readonly BookModel _model = book.Models.Now;
    private readonly ConcurrentQueue<UniqueConflict> _conflicts = new();
    private readonly ConcurrentDictionary<UniqueConflict, (UniqueRule Rule, StreamId Claim)> _duplicated = new();
    private int _claimed;

    public async Task<UniqueBackfill> RunAsync(CancellationToken cancellationToken)
    {
        foreach (var aggregate in _model.Aggregates.Where(aggregate => aggregate.Unique is not null))
        {
            var streams = book.StreamsAsync(aggregate.Category, cancellationToken).Where(stream => _model.AggregateOf(stream) == aggregate);
            await foreach (var some in streams.Chunk(AtOnce).ConfigureAwait(false))
                await Task.WhenAll(some.Select(stream => FillAsync(aggregate, stream, cancellationToken))).ConfigureAwait(false);
        }
        var result = new UniqueBackfill(_claimed, [.. _conflicts.OrderBy(conflict => conflict.Aggregate)]);
        var duplicates = result.Conflicts.Where(_duplicated.ContainsKey).GroupBy(found => _duplicated[found], found => found.Aggregate);
        foreach (var some in duplicates.Chunk(AtOnce))
            await Task.WhenAll(some.Select(same => LinkAsync(same.Key.Rule, same.Key.Claim, [.. same], cancellationToken)))
                .ConfigureAwait(false);
        Report(book, result.Conflicts);
        return result;
    }

    /// <summary>Replaces the conflicts that the health check shows.</summary>
    public static void Report(CheckedBook book, IReadOnlyList<UniqueConflict> conflicts)
    {
        var problem = conflicts is [var first, ..]
            ? $"have {conflicts.Count} conflicts. Resolve them, then call BackfillUniqueValuesAsync in this process or restart it. " +
                $"The first: {first.Message}"
            : null;
        book.Findings.Report("unique values", () => problem);
    }

    private async Task FillAsync(AggregateModel aggregate, StreamId stream, CancellationToken cancellationToken)
    {
        foreach (var rule in aggregate.Unique!.Rules)
        {
            var conflict = await FillAsync(aggregate, rule, stream, cancellationToken).ConfigureAwait(false);
            if (conflict is not null && !await IsErasedAsync(aggregate, conflict, cancellationToken).ConfigureAwait(false))
                _conflicts.Enqueue(conflict);
            if (conflict?.Kind == UniqueConflictKind.Unreadable)
                return; // its other properties would report the same
        }
    }

    private async Task<UniqueConflict?> FillAsync(
        AggregateModel aggregate, UniqueRule rule, StreamId stream, CancellationToken cancellationToken)
    {
        while (true)
        {
            var (value, conflict) = await ValueAsync(aggregate, rule, stream, cancellationToken).ConfigureAwait(false);
            if (value is null)
                return conflict;
            var claim = await ClaimOfAsync(aggregate, rule, value, rule.ScopeOf(stream), cancellationToken).ConfigureAwait(false);
            var (version, state) = await book.Partitions.ReadStateAsync(claim, rule.Claims, null, cancellationToken).ConfigureAwait(false);
            var owner = ((UniqueValue?)state)?.Owner is { } name ? new StreamId(name) : (StreamId?)null;
            if (owner == stream)
                return null;
            if (owner is { } other && (await ValueAsync(aggregate, rule, other, cancellationToken).ConfigureAwait(false)).Value == value)
            {
                if ((await ValueAsync(aggregate, rule, stream, cancellationToken).ConfigureAwait(false)).Value != value)
                    continue;
                conflict = new(UniqueConflictKind.Duplicate, stream, rule.Property,
                    $"'{stream}' and '{other}' have the same [Unique] {rule.Property}. Change it in one of them.") { Other = other };
                _duplicated[conflict] = (rule, claim);
                return conflict;
            }
            if (await TryClaimAsync(claim, version, stream, cancellationToken).ConfigureAwait(false))
            {
                Interlocked.Increment(ref _claimed);
                return null;
            }
        }
    }

    /// <summary>Adds the duplicates of a value to its claim's chain, so that it stays taken when the claim's owner gives it up.</summary>
    private async Task LinkAsync(UniqueRule rule, StreamId claim, List<StreamId> duplicates, CancellationToken cancellationToken)
    {
        for (var link = rule.NextLinkOf(claim).Stream; duplicates.Count > 0;)
        {
            var (version, state) = await book.Partitions.ReadStateAsync(link, rule.Claims, null, cancellationToken).ConfigureAwait(false);
            if (state is UniqueValue taken)
            {
                duplicates.RemoveAll(duplicate => duplicate.Value == taken.Owner);
                link = rule.NextLinkOf(link).Stream;
            }
            else
            {
                await TryClaimAsync(link, version, duplicates[0], cancellationToken).ConfigureAwait(false); // the next read shows who won
            }
        }
    }

    /// <returns>The value if it is valid, or else what is wrong; neither for an aggregate without a value.</returns>
    private async Task<(string? Value, UniqueConflict? Conflict)> ValueAsync(
        AggregateModel aggregate, UniqueRule rule, StreamId stream, CancellationToken cancellationToken)
    {
        try
        {
            var (_, state) = await book.Partitions.ReadStateAsync(stream, aggregate, null, cancellationToken).ConfigureAwait(false);
            var value = rule.ValueOf(state, out var failure);
            var flaw = failure is not null ? $"The property {rule.Property} throws {failure.GetType()}."
                : value is null ? null : rule.FlawOf(value, rule.ScopeOf(stream));
            return flaw is null ? (value, null)
                : (null, new(UniqueConflictKind.Invalid, stream, rule.Property, $"'{stream}' has an invalid value. {flaw}"));
        }
        catch (DaybookException e) when (!e.IsTransient && e.Code != ErrorCode.Closed)
        {
            return (null, new(UniqueConflictKind.Unreadable, stream, rule.Property, $"'{stream}' cannot be read. {e.Message}"));
        }
    }

    private static async Task<StreamId> ClaimOfAsync(
        AggregateModel aggregate, UniqueRule rule, string value, TenantScope scope, CancellationToken cancellationToken)
    {
        while (true)
        {
            try
            {
                return rule.ClaimOf(aggregate, value, scope).Stream;
            }
            catch (LoadNeededException needed)
            {
                await LoadNeededException.LoadAsync([needed], cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <returns>False if the claim has changed since it was read, or if the outcome is in doubt.</returns>
    private async Task<bool> TryClaimAsync(StreamId claim, StreamVersion read, StreamId owner, CancellationToken cancellationToken)
    {
        var request = AppendRequest.For(_model, claim, ExpectedVersion.Exactly(read), [_model.Codec.Encode(new ValueTaken(owner.Value))],
            new CommandId(book.Scheduler.NewId()), new CommandOptions { Tenant = _model.Codec.Reserved.ScopeOf(claim).Tenant });
        return await book.Partitions.SendAsync(request).AsTask().WaitAsync(cancellationToken).ConfigureAwait(false) is Outcome.Accepted;
    }

    /// <summary>Forgotten people all have the same replacement, which is not a conflict.</summary>
    private async Task<bool> IsErasedAsync(AggregateModel aggregate, UniqueConflict conflict, CancellationToken cancellationToken)
    {
        if (!aggregate.HoldsPersonalData || conflict.Kind == UniqueConflictKind.Unreadable)
            return false;
        var events = book.Partitions.ReadEventsAsync(conflict.Aggregate, null, ReadDirection.Backwards, cancellationToken);
        if (await events.FirstOrDefaultAsync(e => SealedBody.Is(e.Data.Span), cancellationToken).ConfigureAwait(false) is not { } latest)
            return false;
        await _model.Codec.Transform.PrepareAsync(latest, cancellationToken).ConfigureAwait(false);
        return SealedBody.Read(latest.Data.Span, out _)
            .Exists(part => _model.Codec.Personal.Keys!.Find(part.Subject)?.ForgottenAt is not null);
    }
}
