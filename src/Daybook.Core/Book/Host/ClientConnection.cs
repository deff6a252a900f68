using Daybook.Coordination;
using Daybook.Diagnostics;
using Daybook.Jobs;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>What the silos tell a client about their book.</summary>
internal readonly record struct DescribedBook(Guid Book, int Partitions, PlacementRule Placement, Version Level);

/// <summary>
/// Binds a client to the first book that the silos describe, and keeps checking that they still serve it. A description alone does not
/// prove that: the silos of a book that was lost or repartitioned may keep running, but they own no partition.
/// </summary>
/// <param name="network">Reaches the silos.</param>
/// <param name="describe">Asks them for their book. Gets the id to prefer if they disagree.</param>
/// <param name="timeout">How long a call waits for them.</param>
/// <param name="scheduler">Runs the checks.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Gets the start and end of each problem.</param>
internal sealed partial class ClientConnection(
    ClusterNetwork network, Func<Guid?, Task<DescribedBook>> describe, TimeSpan timeout,
    Scheduler scheduler, TimeProvider time, ILogger logger)
    : IPartitionNetwork
{
    private static readonly TimeSpan s_interval = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_trusted = TimeSpan.FromSeconds(3);
    private static readonly TimeSpan s_tolerated = TimeSpan.FromSeconds(10);
    private static readonly Backoff s_backoff = new(TimeSpan.FromMilliseconds(50), s_interval);

    private readonly Signal _changed = new(scheduler);
    private readonly ConditionLog _outage = new(time);
    private readonly ClientReach _reach = new(network, time);
    private volatile State _state = new() { Problem = "the host has not started yet" };

    public Version Level { get; private set; } = BookLevels.V06;

    /// <summary>Why the client must restart; null unless the silos have another book.</summary>
    public string? Replaced => _state.Replaced;

    /// <summary>Null while the silos serve the book, and this client reaches them. A failover is tolerated.</summary>
    public string? WhyNotReady => _state is var state && state.Replaced is null && IsWithin(state.ConfirmedAt, s_tolerated)
        ? _reach.Problem
        : ErrorOf(state).Message;

    /// <summary>Checks until it is stopped.</summary>
    /// <param name="connect">Gets the first description.</param>
    public Job Start(Action<Guid, int, PlacementRule> connect)
    {
        _state = _state with { Problem = null };
        var failures = 0;
        return new JobSupervisor(scheduler, time, logger).Start(new("silo-connection"), async (_, stopping) =>
        {
            var next = await CheckAsync(_state, connect, stopping).ConfigureAwait(false);
            next = next with { FailingSince = next.Problem is null ? null : next.FailingSince ?? time.GetTimestamp() };
            Report(_state, next);
            (_state, failures) = (next, next.Problem is null ? 0 : failures + 1);
            _changed.Raise();
            return NextRun.After(failures == 0 ? s_interval : s_backoff.After(failures)); // the health checks read the state
        });
    }

    /// <summary>Waits for the first description, and returns the book's id.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/> or <see cref="ErrorCode.OtherBook"/>.</exception>
    public ValueTask<Guid> ConnectedAsync(CancellationToken cancellationToken) =>
        WaitAsync(static state => state is { Book: not null, Replaced: null }, cancellationToken);

    /// <summary>Returns the book's id if the silos served it a moment ago. In a long outage it fails without waiting.</summary>
    /// <inheritdoc cref="ConnectedAsync" path="/exception"/>
    public ValueTask<Guid> ConfirmAsync(CancellationToken cancellationToken) => _state switch
    {
        var state when IsConfirmed(state) => new(state.Book!.Value),
        { Book: not null, FailingSince: { } since } state when !IsWithin(since, timeout) => ValueTask.FromException<Guid>(ErrorOf(state)),
        _ => WaitAsync(IsConfirmed, cancellationToken),
    };

    public ValueTask<byte[]> AskAsync(PartitionId partition, byte[] request, TimeSpan timeout) => _state is { Replaced: not null } state
        ? ValueTask.FromException<byte[]>(ErrorOf(state))
        : network.AskAsync(partition, request, timeout);

    public void Send(PartitionId to, byte[] message) => network.Send(to, message);

    public void Close() => network.Close();

    private static DaybookException ErrorOf(State state) => state.Replaced is { } replaced
        ? new(ErrorCode.OtherBook, replaced)
        : new(ErrorCode.Unavailable,
            (state.Book is null ? "Not connected to a silo yet" : $"This client cannot confirm that book {state.Book} is still in use") +
            $": {state.Problem?.TrimEnd('.') ?? "no silo has responded"}. Nothing was written.");

    private bool IsConfirmed(State state) => state.Problem is null && IsWithin(state.ConfirmedAt, s_trusted);

    private bool IsWithin(long? since, TimeSpan limit) => since is { } start && time.GetElapsedTime(start) < limit;

    private async ValueTask<Guid> WaitAsync(Func<State, bool> suffices, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(timeout, time);
        using var waiting = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        await _changed.WaitForAsync(() => suffices(_state) || Replaced is not null, waiting.Token).AsTask()
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        cancellationToken.ThrowIfCancellationRequested();
        var state = _state;
        return suffices(state) ? state.Book!.Value : throw ErrorOf(state);
    }

    private async Task<State> CheckAsync(State last, Action<Guid, int, PlacementRule> connect, CancellationToken stopping)
    {
        try
        {
            var (book, partitions, placement, level) = await describe(last.Book).WaitAsync(stopping).ConfigureAwait(false);
            Level = level > Level ? level : Level;
            if (last.Book is null)
                connect(book, partitions, placement);
            else if (book != last.Book)
            {
                var replaced = $"This client connected to book {last.Book}, but the silos now have book {book}: it was repartitioned, " +
                    "restored or replaced. Restart the client, with the read model settings that the silos use now.";
                return last with { Replaced = replaced, Problem = replaced };
            }
            _reach.Check(partitions);
            return Enumerable.Range(0, partitions).Any(number => network.IsOwned(new PartitionId(number)))
                ? new State { Book = book, ConfirmedAt = time.GetTimestamp() }
                : last with { Book = book, Replaced = null, Problem = "no silo owns any of its partitions" };
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return last with { Problem = e.Message };
        }
    }

    private void Report(State last, State next)
    {
        if (next.Replaced is { } replaced)
        {
            if (replaced != last.Replaced)
                LogReplaced(logger, replaced);
        }
        else if (next.Problem is not { } problem)
        {
            if (_outage.End(out _) || last.Replaced is not null)
                LogServed(logger);
        }
        else if (!IsWithin(next.FailingSince, s_tolerated) && _outage.Observe(out _))
            LogNotServed(logger, problem);
    }

    [LoggerMessage(1710, LogLevel.Error, "The client must be restarted: {Reason}")]
    private static partial void LogReplaced(ILogger logger, string reason);

    [LoggerMessage(1711, LogLevel.Warning, "No silo serves this client's book, so its calls and read models fail: {Reason}")]
    private static partial void LogNotServed(ILogger logger, string reason);

    [LoggerMessage(1712, LogLevel.Information, "The silos serve this client's book again")]
    private static partial void LogServed(ILogger logger);

    private sealed record State(
        Guid? Book = null, long? ConfirmedAt = null, string? Problem = null, long? FailingSince = null, string? Replaced = null);
}
