using System.Collections.Concurrent;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>What a process knows about the projections that its replies can wait for.</summary>
/// <param name="Models">Its read models; null in a client without any.</param>
/// <param name="Defaults">The projections that are marked <see cref="ProjectionAttribute.RepliesWait"/>. Plugins change them.</param>
/// <param name="Timeout">See <see cref="ProjectionOptions.ReplyTimeout"/>.</param>
internal sealed record ReplySetup(ReadModels? Models, Func<string[]> Defaults, TimeSpan Timeout)
{
    public static ReplySetup None { get; } = new(null, static () => [], new ProjectionOptions().ReplyTimeout);

    /// <summary>False for a name that is certainly wrong. A client does not know all projections of its silos.</summary>
    public Func<string, bool> MayExist { get; init; } = static _ => true;

    /// <summary>Null in a client.</summary>
    public BookClosing? Closing { get; init; }
}

/// <summary>
/// Holds back the reply to an accepted command until read models show it. This happens in the sender's process, after the commit, so it
/// holds no lock. A wait that fails never fails the command: the outcome names the projection as behind.
/// </summary>
internal sealed partial class WaitedReplies(
    IPartitionClient partitions, ReplySetup setup, Scheduler scheduler, TimeProvider time, Func<ILogger> logger)
{
    private const int MostLinks = 1024;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(10), TimeSpan.FromMilliseconds(500));

    private readonly TimeProvider _time = scheduler.RunningClock(time);
    private readonly ConditionLog<string> _behind = new(time);
    private readonly ConcurrentDictionary<string, BuildLink> _links = new();

    public ReadIndex Index { get; } = new(partitions, scheduler);

    /// <summary>Waits for a consumer, in whichever process it runs. This one need not know it.</summary>
    public async Task ReachAsync(string consumer, BuildTarget target, CancellationToken cancellationToken)
    {
        try
        {
            if (setup.Models is { } models && await models.GateOfAsync(consumer, cancellationToken).ConfigureAwait(false) is { } gate)
                await gate.Current.ReachAsync(target, cancellationToken).ConfigureAwait(false);
            else
                await LinkTo(consumer).ReachAsync(target, lead: null, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner && setup.Closing is { HasBegun: true })
        {
            throw BookClosing.Error("The wait was aborted: the book was closed.", e);
        }
    }

    /// <summary>What a command of the calling code waits for; null for nothing. Background work waits only if it asks to.</summary>
    public IReadOnlyList<string>? NamesFor(CommandOptions? options) =>
        NamedFor(options) is { } named ? (named.Count > 0 ? named : null)
        : setup.Defaults() is { Length: > 0 } marked && Job.Current is null && CommandCause.Time == 0 ? marked
        : null;

    /// <summary>What the command or its endpoint asks to wait for; null if neither says.</summary>
    public IReadOnlyList<string>? NamedFor(CommandOptions? options) => options?.WaitFor ?? CallerDefaults.Current?.WaitedIn(setup.MayExist);

    /// <summary>Checks the names, sends a command, and waits if it is accepted.</summary>
    public async ValueTask<Outcome> SendAsync<TSent>(
        IReadOnlyList<string> names, Func<TSent, ValueTask<Outcome>> send, TSent sent, CancellationToken cancellationToken)
    {
        foreach (var name in names)
        {
            if (string.IsNullOrEmpty(name) || name.StartsWith(ProjectionId.ReactionPrefix, StringComparison.Ordinal)
                || !setup.MayExist(name))
                throw new DaybookException(ErrorCode.InvalidArgument, $"The reply cannot wait for '{name}', because the book has no " +
                    "projection of that name. Use the name in its [Projection] attribute. The command was not sent.");
        }
        var rounds = setup.Models?.Opening.Value?.Host.Context.Rounds;
        var (generation, sinceRound) = (rounds?.Expected.Add() ?? 0, rounds?.Closed);
        Outcome outcome;
        try
        {
            outcome = await send(sent).ConfigureAwait(false);
        }
        finally
        {
            rounds?.Expected.Remove(generation);
        }
        return await HoldAsync(names, outcome, sinceRound, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Returns an outcome when the projections show it, the time is up, or the token is cancelled. Never throws.</summary>
    public ValueTask<Outcome> HoldAsync(IReadOnlyList<string>? names, Outcome outcome, CancellationToken cancellationToken) =>
        HoldAsync(names, outcome, sinceRound: null, cancellationToken);

    private async ValueTask<Outcome> HoldAsync(
        IReadOnlyList<string>? names, Outcome outcome, long? sinceRound, CancellationToken cancellationToken)
    {
        if (names is null || outcome is not Outcome.Accepted accepted)
            return outcome;
        if (RunnerJob.IsInsideProjection)
            return accepted with { Behind = [.. names.Distinct()] };
        using var limit = new CancellationTokenSource(setup.Timeout, _time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(limit.Token, cancellationToken);
        string?[] failures = names.Count == 1 ? [await TryWaitAsync(names[0], accepted, sinceRound, either.Token).ConfigureAwait(false)]
            : await Task.WhenAll(names.Select(name => TryWaitAsync(name, accepted, sinceRound, either.Token))).ConfigureAwait(false);
        for (var i = 0; i < failures.Length && !cancellationToken.IsCancellationRequested; i++)
            Report(names[i], failures[i]);
        return Array.TrueForAll(failures, failure => failure is null)
            ? accepted
            : accepted with { Behind = [.. names.Where((_, i) => failures[i] is not null).Distinct()] };
    }

    /// <summary>Waits through transient errors, such as those of a failover.</summary>
    /// <returns>Why the projection may not show the command; null if it does.</returns>
    private async Task<string?> TryWaitAsync(string projection, Outcome.Accepted accepted, long? sinceRound, CancellationToken limit)
    {
        string? transient = null;
        for (var attempt = 1; !limit.IsCancellationRequested; attempt++)
        {
            try
            {
                await ReachAsync(projection, BuildTarget.Command(accepted.Position, sinceRound), limit).WaitAsync(limit)
                    .ConfigureAwait(false);
                return null;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                transient = e.Message;
                await scheduler.DelayAsync(s_pauses.After(attempt), _time, limit).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            }
            catch (Exception e)
            {
                if (!limit.IsCancellationRequested)
                    return e is DaybookException { Code: ErrorCode.PoisonEvent } ? "It is parked." : ExceptionText.Of(e);
            }
        }
        return transient ?? $"It did not show a command within {nameof(ProjectionOptions.ReplyTimeout)} ({setup.Timeout}).";
    }

    /// <summary>The names come from callers, so only a limited number of links is kept.</summary>
    private BuildLink LinkTo(string consumer)
    {
        if (_links.TryGetValue(consumer, out var known))
            return known;
        var site = ReadModelSite.None with { Index = () => Index, WaitAtOwner = partitions.ProjectedAsync };
        var link = new BuildLink(new(consumer, BuildCall.Current), site, scheduler, time);
        return _links.Count < MostLinks ? _links.GetOrAdd(consumer, link) : link;
    }

    private void Report(string projection, string? failure)
    {
        if (!(failure is null ? _behind.End(projection, out var episode) : _behind.Observe(projection, out episode)))
            return;
        var log = logger();
        if (failure is null)
            LogCurrent(log, projection, episode.Count);
        else
            LogBehind(log, projection, episode.Count, failure);
    }

    [LoggerMessage(1870, LogLevel.Warning, "Replies report projection '{Projection}' as behind ({Count} so far): {Reason}")]
    private static partial void LogBehind(ILogger logger, string projection, long count, string reason);

    [LoggerMessage(1871, LogLevel.Information, "Projection '{Projection}' shows commands in time again, after {Count} late replies")]
    private static partial void LogCurrent(ILogger logger, string projection, long count);
}
