using System.Collections.Concurrent;
using Daybook.Core.Model;
using Daybook.Core.Modeling;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Core.Features;

/// <summary>
/// Writes the missing claims of aggregates while the book is in use. It locks no aggregate: if a value changes before its claim is written,
/// the claim does not count, because its owner no longer has the value.
/// </summary>
internal sealed class ClaimWriter(CheckedBook book, BookModel model, AggregateModel aggregate)
{
    private const int AtOnce = 64;

    private readonly ConcurrentQueue<(UniqueRule Rule, StreamId Claim, StreamId Duplicate)> _duplicates = new();
    private long _claimed;

    public long Claimed => Volatile.Read(ref _claimed);

    /// <param name="streams">The aggregates.</param>
    /// <param name="surveyed">For those that were read already, the value to claim for each property, or null.</param>
    /// <param name="cancellationToken">Stops it.</param>
    /// <returns>Their conflicts.</returns>
    public async Task<List<UniqueConflict>> FillAsync(
        IEnumerable<StreamId> streams, IReadOnlyDictionary<StreamId, string?[]> surveyed, CancellationToken cancellationToken)
    {
        var conflicts = new List<UniqueConflict>();
        foreach (var some in streams.Chunk(AtOnce))
        {
            var filling = some.Select(stream => FillAsync(stream, surveyed.GetValueOrDefault(stream), cancellationToken));
            conflicts.AddRange((await Task.WhenAll(filling).ConfigureAwait(false)).SelectMany(found => found));
        }
        var byClaim = _duplicates.OrderBy(each => each.Duplicate).ToLookup(each => (each.Rule, each.Claim), each => each.Duplicate);
        _duplicates.Clear();
        foreach (var some in byClaim.Chunk(AtOnce))
        {
            var linking = some.Select(same =>
                LinkAsync(same.Key.Rule, same.Key.Rule.NextLinkOf(same.Key.Claim).Stream, [.. same], cancellationToken));
            await Task.WhenAll(linking).ConfigureAwait(false);
        }
        return conflicts;
    }

    /// <summary>Gives aggregates whose states cannot be read a hashed claim for each plain one that names them.</summary>
    public async Task CopyPlainAsync(IReadOnlySet<StreamId> owners, CancellationToken cancellationToken)
    {
        foreach (var rule in aggregate.Unique!.Rules)
        {
            var claims = book.StreamsAsync(rule.Claims.Category, cancellationToken).Where(rule.IsPlain);
            await foreach (var plain in claims.ConfigureAwait(false))
            {
                var (_, state) = await book.Partitions.ReadStateAsync(plain, rule.Claims, null, cancellationToken).ConfigureAwait(false);
                if (state is UniqueValue { Owner: { } owner } && owners.Contains(new StreamId(owner)))
                    await LinkAsync(rule, rule.HashedClaimOf(plain).Stream, [new StreamId(owner)], cancellationToken).ConfigureAwait(false);
                Job.Heartbeat();
            }
        }
    }

    private async Task<List<UniqueConflict>> FillAsync(StreamId stream, string?[]? values, CancellationToken cancellationToken)
    {
        var conflicts = new List<UniqueConflict>();
        foreach (var (index, rule) in aggregate.Unique!.Rules.Index().Where(each => values is null || values[each.Index] is not null))
        {
            var conflict = await FillAsync(rule, stream, values?[index], cancellationToken).ConfigureAwait(false);
            if (conflict is not null && !await IsErasedAsync(conflict, cancellationToken).ConfigureAwait(false))
                conflicts.Add(conflict);
            if (conflict?.Kind == UniqueConflictKind.Unreadable)
                break; // its other properties would report the same
        }
        return conflicts;
    }

    private async Task<UniqueConflict?> FillAsync(UniqueRule rule, StreamId stream, string? known, CancellationToken cancellationToken)
    {
        for (; ; known = null)
        {
            var (value, conflict) = known is null ? await ValueAsync(rule, stream, cancellationToken).ConfigureAwait(false) : (known, null);
            if (value is null)
                return conflict;
            var claim = await ClaimSurvey.ClaimOfAsync(book, aggregate, rule, stream, value, cancellationToken).ConfigureAwait(false);
            var (version, state) = await book.Partitions.ReadStateAsync(claim, rule.Claims, null, cancellationToken).ConfigureAwait(false);
            var owner = ((UniqueValue?)state)?.Owner is { } name ? new StreamId(name) : (StreamId?)null;
            if (owner == stream)
                return null;
            if (owner is { } other && (await ValueAsync(rule, other, cancellationToken).ConfigureAwait(false)).Value == value)
            {
                if ((await ValueAsync(rule, stream, cancellationToken).ConfigureAwait(false)).Value != value)
                    continue;
                _duplicates.Enqueue((rule, claim, stream));
                return new(UniqueConflictKind.Duplicate, stream, rule.Property,
                    $"'{stream}' and '{other}' have the same [Unique] {rule.Property}. Change it in one of them.") { Other = other };
            }
            if (await TryClaimAsync(claim, version, stream, cancellationToken).ConfigureAwait(false))
            {
                Interlocked.Increment(ref _claimed);
                return null;
            }
        }
    }

    /// <summary>Adds the duplicates of a value to its claim's chain, so that it stays taken when the claim's owner gives it up.</summary>
    private async Task LinkAsync(UniqueRule rule, StreamId first, List<StreamId> duplicates, CancellationToken cancellationToken)
    {
        for (var link = first; duplicates.Count > 0;)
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
        UniqueRule rule, StreamId stream, CancellationToken cancellationToken)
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

    /// <returns>False if the claim has changed since it was read, or if the outcome is in doubt.</returns>
    private async Task<bool> TryClaimAsync(StreamId claim, StreamVersion read, StreamId owner, CancellationToken cancellationToken)
    {
        var options = new CommandOptions { Tenant = model.Codec.Reserved.ScopeOf(claim).Tenant };
        try
        {
            return await SendAsync(options).ConfigureAwait(false) is Outcome.Accepted;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.TenantSuspended)
        {
            // Its values must be protected when it is resumed. Sent like the command of a reaction, the claim is accepted.
            var caused = options with { CausedAt = Math.Max(1, book.Time.GetUtcNow().ToUnixTimeSeconds()) };
            return await SendAsync(caused).ConfigureAwait(false) is Outcome.Accepted;
        }

        Task<Outcome> SendAsync(CommandOptions given) => book.Partitions.SendAsync(AppendRequest.For(
            model, claim, ExpectedVersion.Exactly(read), [model.Codec.Encode(new ValueTaken(owner.Value))],
            new CommandId(book.Scheduler.NewId()), given), cancellationToken).AsTask().WaitAsync(cancellationToken);
    }

    /// <summary>Forgotten people all have the same replacement, which is not a conflict.</summary>
    private async Task<bool> IsErasedAsync(UniqueConflict conflict, CancellationToken cancellationToken)
    {
        if (!aggregate.HoldsPersonalData || conflict.Kind == UniqueConflictKind.Unreadable)
            return false;
        var events = book.Partitions.ReadEventsAsync(conflict.Aggregate, null, ReadDirection.Backwards, cancellationToken);
        if (await events.FirstOrDefaultAsync(e => SealedBody.Is(e.Data.Span), cancellationToken).ConfigureAwait(false) is not { } latest)
            return false;
        await model.Codec.Transform.PrepareAsync(latest, cancellationToken).ConfigureAwait(false);
        return SealedBody.Read(latest.Data.Span, out _)
            .Exists(part => model.Codec.Personal.Keys!.Find(part.Subject)?.ForgottenAt is not null);
    }
}
