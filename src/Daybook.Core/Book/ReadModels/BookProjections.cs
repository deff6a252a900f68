using System.Collections.Immutable;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook;

/// <summary>The projections of a book: those of the program, and those that plugins add and take away while it runs.</summary>
/// <param name="own">Those of the program.</param>
/// <param name="progress">The progress of their reactions in the book.</param>
/// <param name="partitions">How many partitions the book has.</param>
/// <param name="closing">Ends all waits.</param>
internal sealed class BookProjections(ProjectionSet own, BookProgress progress, int partitions, BookClosing closing)
    : IProjections, IAsyncDisposable
{
    private readonly Lock _lock = new();
    private ImmutableArray<ProjectionSet> _sets = [own];

    public ReadModels Models => own.Models;

    public BookProgress Progress => progress;

    public IReadOnlyList<ProjectionSet> Sets => _sets;

    public IReadOnlyList<ProjectionId> Registered => [.. _sets.SelectMany(set => set.Host?.Registered ?? [])];

    public IReadOnlyList<ProjectionStatus> Status => Registry.Status;

    /// <summary>Set before the book starts.</summary>
    public LocalDeadLetters DeadLetters { get; set; } = null!;

    /// <inheritdoc cref="DeadLetters"/>
    public RunningRegistry Registry { get; set; } = null!;

    /// <summary>Reaches the owners of the partitions. Set before the book starts.</summary>
    public IPartitionClient Owners { get; set; } = null!;

    /// <summary>Has a function called before each claim of a read model. Call it before the book starts.</summary>
    public void OnClaim(ClaimListener claiming) => own.Claiming = claiming;

    /// <summary>Why some read models cannot be read; null when all can.</summary>
    public string? Error => _sets.Select(set => set.Models.Opening.Why?.Message).FirstOrDefault(why => why is not null);

    /// <summary>The rows of <see cref="Status"/> for one consumer and partition, without the cost of all others.</summary>
    public IEnumerable<ProjectionStatus> StatusOf(ProjectionId projection, PartitionId partition) =>
        _sets.SelectMany(set => set.Host?.StatusOf(projection, partition) ?? []).Select(DeadLetters.Index.Annotate);

    /// <inheritdoc cref="ReadModels.Waited"/>
    public string[] Waited()
    {
        string[] all = [];
        foreach (var set in _sets)
        {
            if (set.Models.Waited is { Length: > 0 } names)
                all = all.Length == 0 ? names : [.. all, .. names];
        }
        return all;
    }

    /// <summary>False if nothing has this name. Some names are known only once their sink is open.</summary>
    public bool MayHave(string projection) => _sets.Any(set =>
        set.Models.Plan.Names.Contains(projection) || set.Host?.Registered.Any(id => id.Name == projection) != false);

    public async ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default)
    {
        RequestCheck.Position(position, partitions);
        await closing.EndsAsync(ProgressRecords.SubscriptionOf(projection) is { } name
            ? token => Registry.WaitForSubscriptionAsync(name, position, token)
            : async token =>
            {
                var host = await SetOf(projection).OpenedAsync(position.Partition, token).ConfigureAwait(false);
                await host.WaitForAsync(projection, position, token).ConfigureAwait(false);
            },
            cancellationToken).ConfigureAwait(false);
    }

    public ValueTask EnsureCaughtUpAsync(string projection, CancellationToken cancellationToken = default) =>
        SetOf(projection).Models.EnsureCaughtUpAsync(projection, cancellationToken);

    public void Retry(string projection, PartitionId partition)
    {
        RequestCheck.Partition(partition, partitions);
        SetOf(projection).Models.Opened().Host.Retry(projection, partition);
    }

    public void Skip(string projection, Position position)
    {
        RequestCheck.Position(position, partitions);
        SetOf(projection).Models.Opened().Host.Skip(projection, position);
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: there is no such reaction.</exception>
    public ReplayTarget ReplayTargetOf(string reaction)
    {
        if (progress.Switch.IsOff)
            throw SideEffectSwitch.Refusal();
        var name = ProjectionId.ReactionPrefix + reaction;
        if (progress.Pauses.WhyPaused(name) is { } paused)
            throw RunnerErrors.Paused(new(name, 1), paused);
        var models = SetOf(name).Models;
        var open = models.Opened().Projections.FirstOrDefault(each => each.Writer.Projection.Name == name);
        return open is { Writer: RegisteredReaction writer }
            ? new ReplayTarget(name, writer, models.Decoder, open.Audience)
            : throw new DaybookException(ErrorCode.UnknownType,
                $"No reaction '{reaction}' is registered in this process, so its dead letters can only be dropped.");
    }

    public async ValueTask AcceptIncompleteAsync(string projection, PartitionId partition, CancellationToken cancellationToken = default)
    {
        cancellationToken.ThrowIfCancellationRequested();
        RequestCheck.Partition(partition, partitions);
        await SetOf(projection).Models.Opened().Host.AcceptIncompleteAsync(projection, partition, cancellationToken).ConfigureAwait(false);
    }

    public async ValueTask AcceptOrderAsync(string projection, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(projection);
        cancellationToken.ThrowIfCancellationRequested();
        await Owners.QueryAsync(new AtomicRpc(default, RunnerCommand.AcceptOrder, projection, default), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Starts every projection on a partition, now or when its sink is open. A later feed of the partition replaces it.</summary>
    public void Attach(PartitionOwner owner)
    {
        DeadLetters.Index.ScheduleSweep(); // subscriptions may have letters, and so may a reaction that parks now
        lock (_lock)
        {
            foreach (var set in _sets)
                set.Attach(owner.Feed, owner.Ended);
        }
    }

    /// <summary>Waits for the first attempt to open each sink, which checks the consumers of the program and of its first
    /// plugins.</summary>
    /// <param name="readiness">Learns of a consumer that can never run.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    public async Task CheckedAsync(BookReadiness readiness, CancellationToken cancellationToken = default)
    {
        foreach (var models in _sets.Select(set => set.Models))
        {
            await models.Opening.TriedAsync(cancellationToken).ConfigureAwait(false);
            if (models.Refusal is { } refusal)
                readiness.NoteRefusal(refusal);
        }
    }

    /// <summary>Checks the program's own consumers against the upcasts of a model that plugins are about to bring.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one would miss its events.</exception>
    public void Check(BookModel model)
    {
        if (own.Models.Opening.Value is { } open)
            ConsumerChecks.RequireEvents(open.Projections, model.Codec.Registered, model.Shapes.Known);
    }

    /// <summary>Waits until the program's sink is open, and its projections run on a partition.</summary>
    public async ValueTask<(ProjectionHost Host, IProjectionSink Sink)> OpenedAsync(PartitionId partition, CancellationToken token) =>
        (await own.OpenedAsync(partition, token).ConfigureAwait(false), own.Models.Opened().Sink);

    /// <summary>Waits until the program's projections run on every partition that is owned now.</summary>
    public Task AttachedAsync() => own.AttachedAsync();

    /// <summary>Runs further projections from now on.</summary>
    /// <param name="set">The projections.</param>
    /// <param name="book">What its reactions send commands to.</param>
    public void Add(ProjectionSet set, IReactingBook book)
    {
        lock (_lock)
        {
            _sets = _sets.Add(set);
            set.Claiming = own.Claiming;
            foreach (var (feed, ownership) in own.Feeds)
                set.Attach(feed, ownership);
        }
        set.Models.Opening.Start();
        set.Bind(book, closing.Token);
    }

    /// <summary>Ends projections that were added, and closes their sink.</summary>
    public async ValueTask RemoveAsync(ProjectionSet set)
    {
        lock (_lock)
            _sets = _sets.Remove(set);
        await set.Models.DisposeAsync().ConfigureAwait(false);
    }

    /// <summary>Ends those that were added. The others have their own place in the order of a book's end.</summary>
    public async ValueTask DisposeAsync()
    {
        foreach (var added in _sets.Remove(own))
            await RemoveAsync(added).ConfigureAwait(false);
    }

    /// <summary>The set that has a consumer; the program's own if none does.</summary>
    public ProjectionSet SetOf(string projection) =>
        _sets.FirstOrDefault(set => set.Host?.Registered.Any(id => id.Name == projection) == true) ?? own;
}
