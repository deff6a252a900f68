using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Operations;

/// <summary>
/// The queries and actions of operators on the book of this host, for the dashboard to serve. Each action is recorded in the book with the
/// name of its user before it runs.
/// </summary>
/// <param name="services">The container of the host.</param>
/// <param name="key">The service key of the book; null for none.</param>
/// <param name="plugins">Lists the plugins that serve in this process.</param>
internal sealed partial class HostedOperations(IServiceProvider services, string? key, Func<IEnumerable<PluginRow>> plugins) : IDisposable
{
    private const int ActionsAtOnce = 32;

    private readonly RunningBook _book = new(services, key, plugins);

    /// <summary>The route templates of all queries, each with the parameters of its query string.</summary>
    public static IReadOnlyDictionary<string, IReadOnlyList<(string Name, bool IsRequired)>> Routes =>
        Catalog.Queries.ToDictionary(query => query.Route, query => query.Parameters);

    public bool CanRebuild => _book.Builds is not null;

    public bool CanMove => _book.Network is { HasOneOwner: false };

    /// <summary>Whether a host has such a book.</summary>
    public static bool HasBook(IServiceProvider services, string? key) =>
        services.GetRequiredService<IServiceProviderIsKeyedService>().IsKeyedService(typeof(IBookHost), key);

    /// <summary>Runs a query and returns its report as UTF-8 JSON.</summary>
    /// <param name="route">One of the <see cref="Routes"/>.</param>
    /// <param name="argument">Looks up an argument; null if it was not given.</param>
    /// <param name="notFound">Creates the error for an argument that names something the book does not have.</param>
    /// <param name="cancellationToken">Stops the query.</param>
    public Task<byte[]> QueryAsync(
        string route, Func<string, string?> argument, Func<string, Exception> notFound, CancellationToken cancellationToken) =>
        Catalog.Queries.First(query => query.Route == route).RespondAsync(_book, new QueryArguments(argument, notFound), cancellationToken);

    /// <summary>Retries or skips the event at which a projection is parked. Without a partition, retries wherever it is parked.</summary>
    /// <returns>A note if a retry has failed again, or has no result yet; otherwise null.</returns>
    public async Task<string?> ResumeAsync(string user, string projection, int? partition, long? skip, CancellationToken cancellationToken)
    {
        var action = new OperatorAction(user, skip is null ? "retry" : "skip") { Projection = projection, Partition = partition };
        await RecordAsync(action with { Position = PositionOf(partition, skip) }, cancellationToken).ConfigureAwait(false);
        if (skip is not { } offset)
            return await RetryAsync(projection, partition, cancellationToken).ConfigureAwait(false);
        if (partition is not { } number)
            throw new DaybookException(ErrorCode.InvalidArgument, "Specify the partition of the event to skip.");
        await _book.QueryAsync(new ResumeQuery(projection, new PartitionId(number), new JournalOffset(offset)), cancellationToken)
            .ConfigureAwait(false);
        return null;
    }

    /// <summary>Accepts on every partition that a projection lacks deleted events. After a failure, call it again.</summary>
    public async Task AcceptIncompleteAsync(string user, string projection, CancellationToken cancellationToken)
    {
        await RecordAsync(new OperatorAction(user, "accept") { Projection = projection }, cancellationToken).ConfigureAwait(false);
        foreach (var status in (await _book.Watch.LookAsync(cancellationToken).ConfigureAwait(false)).Report.Partitions)
            await _book.QueryAsync(new AcceptQuery(projection, status.Partition), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Accepts that the current build of a projection lacks its order.</summary>
    public async Task AcceptOrderAsync(string user, string projection, CancellationToken cancellationToken)
    {
        await RecordAsync(new OperatorAction(user, "accept-order") { Projection = projection }, cancellationToken).ConfigureAwait(false);
        var request = new AtomicRpc(default, RunnerCommand.AcceptOrder, projection, default);
        await _book.QueryAsync(request, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="IDaybook.TruncateAsync"/>
    public async Task<JournalOffset> TruncateAsync(string user, int partition, long before, CancellationToken cancellationToken)
    {
        var action = new OperatorAction(user, "truncate") { Partition = partition, Position = PositionOf(partition, before) };
        await RecordAsync(action, cancellationToken).ConfigureAwait(false);
        return await _book.QueryAsync(new TruncationQuery(new PartitionId(partition), new JournalOffset(before)), cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>Makes a partition ask the coordinators of its transactions in doubt for their outcomes.</summary>
    public async Task SettleAsync(string user, int partition, CancellationToken cancellationToken)
    {
        await RecordAsync(new OperatorAction(user, "settle") { Partition = partition }, cancellationToken).ConfigureAwait(false);
        await _book.QueryAsync(new InDoubtQuery(new PartitionId(partition), asksAgain: true), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Starts a new build of a projection.</summary>
    public async Task RebuildAsync(string user, string projection, CancellationToken cancellationToken)
    {
        await RecordAsync(new OperatorAction(user, "rebuild") { Projection = projection }, cancellationToken).ConfigureAwait(false);
        var builds = _book.Builds ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "The read models of this book cannot be rebuilt while it runs: that requires PostgreSQL. Raise the version of " +
            "the projection instead.");
        await builds.RebuildAsync(projection, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Moves a partition to a process that already owns another.</summary>
    public async Task MoveAsync(string user, int partition, string process, CancellationToken cancellationToken)
    {
        await RecordAsync(new(user, "move") { Partition = partition, Process = process }, cancellationToken).ConfigureAwait(false);
        var network = _book.Network ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "One process owns all partitions of this book. Partitions can be moved only between silos.");
        var partitions = (await _book.Watch.LookNowAsync(cancellationToken).ConfigureAwait(false)).Report.Partitions;
        RequestCheck.Partition(new PartitionId(partition), partitions.Count);
        var neighbor = partitions.FirstOrDefault(status => status.OwnedBy == process) ?? throw new DaybookException(
            ErrorCode.InvalidArgument, $"'{process}' owns no partition at the moment, so no partition can be moved to it.");
        await network.MoveAsync(new PartitionId(partition), neighbor.Partition, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Delivers the event of a dead letter again.</summary>
    public async Task<ReplayResult> ReplayAsync(
        string user, string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken)
    {
        await RecordAsync(ActionOnLetter(user, "replay", reaction, stream, version), cancellationToken).ConfigureAwait(false);
        try
        {
            return await _book.DeadLetters.ReplayAsync(reaction, stream, version, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            await LetterQueries.RequireReactionAsync(_book, reaction, cancellationToken).ConfigureAwait(false);
            throw;
        }
    }

    /// <summary>Deletes a dead letter, and tells whether there was one.</summary>
    public async Task<bool> DropAsync(
        string user, string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken)
    {
        await RecordAsync(ActionOnLetter(user, "drop", reaction, stream, version), cancellationToken).ConfigureAwait(false);
        if (await _book.DeadLetters.DropAsync(reaction, stream, version, cancellationToken).ConfigureAwait(false))
            return true;
        await LetterQueries.RequireReactionAsync(_book, reaction, cancellationToken).ConfigureAwait(false);
        return false;
    }

    /// <inheritdoc cref="BookAdmin.FinalizeUpgradeAsync"/>
    public async Task FinalizeUpgradeAsync(string user, CancellationToken cancellationToken)
    {
        await RecordAsync(new OperatorAction(user, "finalize"), cancellationToken).ConfigureAwait(false);
        await _book.Admin.FinalizeUpgradeAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc cref="BookAdmin.RetireSubscriptionAsync"/>
    public async Task RetireSubscriptionAsync(string user, string name, CancellationToken cancellationToken)
    {
        if (string.IsNullOrEmpty(name))
            throw new DaybookException(ErrorCode.InvalidArgument, "Specify the subscription to retire.");
        var action = new OperatorAction(user, "retire") { Projection = ProgressRecords.OfSubscription(name) };
        await RecordAsync(action, cancellationToken).ConfigureAwait(false);
        await _book.Admin.RetireSubscriptionAsync(name, cancellationToken).ConfigureAwait(false);
    }

    public void Dispose() => _book.Dispose();

    private Task RecordAsync(OperatorAction action, CancellationToken cancellationToken) => RecordAllAsync([action], cancellationToken);

    private async Task RecordAllAsync(IEnumerable<OperatorAction> actions, CancellationToken cancellationToken)
    {
        var client = await _book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var events = actions.Select(action =>
            new EventData(OperatorAction.Type, JsonSerializer.SerializeToUtf8Bytes(action, OperatorActionJson.Default.OperatorAction)));
        foreach (var some in events.Chunk(ActionsAtOnce))
        {
            var outcome = await client.Streams.AppendAsync(
                OperatorAction.Stream, ExpectedVersion.Any, some, new CommandId(Scheduler.ThreadPool.NewId()), null, cancellationToken)
                .ConfigureAwait(false);
            if (outcome is not Outcome.Accepted)
                throw new DaybookException(ErrorCode.Unavailable, $"The action could not be recorded, so it was not done: {outcome}.");
        }
    }

    private async Task<string?> RetryAsync(string projection, int? partition, CancellationToken cancellationToken)
    {
        var look = await _book.Watch.LookNowAsync(cancellationToken).ConfigureAwait(false);
        var runs = look.Report.Projections.Where(status => status.Projection.Name == projection).ToList();
        if (partition is { } number)
            await _book.QueryAsync(new ResumeQuery(projection, new PartitionId(number), null), cancellationToken).ConfigureAwait(false);
        else
            await RetryEverywhereAsync(projection, runs, cancellationToken).ConfigureAwait(false);
        var retried = runs.FindAll(
            status => status.State == ProjectionState.Parked && (partition is null || status.Partition.Value == partition));
        return await RetryOutcome.WaitAsync(_book.Watch, retried, cancellationToken).ConfigureAwait(false);
    }

    private async Task RetryEverywhereAsync(string projection, List<ProjectionStatus> runs, CancellationToken cancellationToken)
    {
        if (runs.Count == 0)
            throw new DaybookException(ErrorCode.UnknownType,
                $"No projection or reaction '{projection}' runs in this book. Specify a reaction as 'reaction:NAME'.");
        foreach (var parked in runs.Where(status => status.State == ProjectionState.Parked).Select(status => status.Partition).Distinct())
        {
            try
            {
                await _book.QueryAsync(new ResumeQuery(projection, parked, null), cancellationToken).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
            {
                // It has resumed in the meantime.
            }
        }
    }

    private static OperatorAction ActionOnLetter(string user, string action, string reaction, StreamId stream, StreamVersion version)
    {
        if (string.IsNullOrEmpty(reaction))
            throw new DaybookException(ErrorCode.InvalidArgument, "Specify the reaction of the dead letter.");
        var projection = ProjectionId.ReactionPrefix + RoutedDeadLetters.WithoutPrefix(reaction);
        return new OperatorAction(user, action) { Projection = projection, Letter = $"{stream}@{version}" };
    }

    private static string? PositionOf(int? partition, long? offset) =>
        (partition, offset) is ({ } number, { } at) ? new Position(new PartitionId(number), new JournalOffset(at)).ToString() : null;
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull)]
[JsonSerializable(typeof(OperatorAction))]
internal sealed partial class OperatorActionJson : JsonSerializerContext;
