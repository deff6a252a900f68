using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Core.Consumers;
using Daybook.Core.Log;
using Daybook.Jobs;
using Daybook.Reactions;
using Daybook.Subjects;

namespace Daybook.Core.Operations;

/// <summary>
/// The queries and actions of operators on a book outside this process, for the <c>daybook</c> tool. It reads the stores of the book
/// without writing to them, or asks one of its nodes. Reads of unbounded size have their own members; every other query of the
/// <see cref="Catalog"/> goes through <see cref="QueryAsync"/>.
/// </summary>
internal abstract partial class BookOperations : IAsyncDisposable
{
    /// <summary>The environment variable that holds the token for a node, because other users can see a command line.</summary>
    public const string TokenVariable = "DAYBOOK_TOKEN";

    /// <summary>Asks the node whose dashboard is at an address that ends with a slash.</summary>
    public static BookOperations Of(Uri dashboard, string? token) => new NodeOperations(new NodeClient(dashboard, token));

    /// <summary>Reads the stores. Takes ownership of the book.</summary>
    /// <param name="book">The book.</param>
    /// <param name="keys">The keys of its data subjects, read-only, and their place for messages; null if that is not known.</param>
    /// <param name="explainMissingLedger">May throw a better error when a journal's last ledger is not found.</param>
    public static BookOperations Of(
        StoredBook book, (ISubjectKeyStore Store, string Place)? keys, Func<CancellationToken, ValueTask> explainMissingLedger) =>
        new StoredOperations(book, new KeySource(keys?.Store ?? new MemorySubjectKeyStore(), keys?.Place), explainMissingLedger);

    /// <summary>Runs the query that produces a type of report.</summary>
    public Task<TReport> QueryAsync<TReport>(CancellationToken cancellationToken, params (string Name, string? Value)[] arguments) =>
        RunAsync(Catalog.Queries.OfType<Query<TReport>>().Single(), arguments, cancellationToken);

    /// <inheritdoc cref="JobsReport"/>
    public async Task<(IReadOnlyList<JobStatus> Jobs, IReadOnlyList<string> Notes)> JobsAsync(CancellationToken cancellationToken)
    {
        var report = await QueryAsync<JobsReport>(cancellationToken).ConfigureAwait(false);
        return (report.Jobs, report.Notes);
    }

    /// <summary>All partitions, in order. Without their journals it reads no ledger, and so works while the ledger store is down.</summary>
    public abstract Task<IReadOnlyList<PartitionSummary>> PartitionsAsync(bool withJournals, CancellationToken cancellationToken);

    /// <summary>The streams whose names begin with a prefix, in any order.</summary>
    public abstract IAsyncEnumerable<StreamReport> StreamsAsync(string prefix, CancellationToken cancellationToken);

    /// <summary>The events of a stream from a version on, oldest first; only the <paramref name="last"/> ones if that is given.</summary>
    public abstract IAsyncEnumerable<RecordedEvent> EventsAsync(StreamId stream, long from, int? last, CancellationToken cancellationToken);

    /// <summary>Opens all events, with a tagged event in each of its streams, and with the claims of unique values.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book is read through a node.</exception>
    public Task<IAsyncEnumerable<RecordedEvent>> OpenEventsWithCopiesAsync(CancellationToken cancellationToken) =>
        OpenEventsAsync(withCopies: true, default, cancellationToken);

    /// <summary>Opens the events that the book has at this moment, and skips records that cannot have a wanted one.</summary>
    /// <param name="withCopies">See <see cref="OpenEventsWithCopiesAsync"/>.</param>
    /// <param name="only">A prefix of a stream or tag, and a stored type name, that all wanted events have; each null for any. Other
    /// events may come too.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async Task<IAsyncEnumerable<RecordedEvent>> OpenEventsAsync(
        bool withCopies, (string? Prefix, string? Type) only, CancellationToken cancellationToken) =>
        new BookEvents(await FeedsAsync(withCopies, only, cancellationToken).ConfigureAwait(false)).ReadAsync(cancellationToken);

    /// <summary>The last matching events, oldest first, and if it <paramref name="follows"/>, all later ones.</summary>
    public async Task<IAsyncEnumerable<RecordedEvent>> TailAsync(
        int count, Func<RecordedEvent, bool> matches, (string? Prefix, string? Type) only, bool follows,
        CancellationToken cancellationToken)
    {
        var events = new BookEvents(await FeedsAsync(withCopies: false, only, cancellationToken).ConfigureAwait(false));
        var last = (await events.LastAsync(count, matches, cancellationToken).ConfigureAwait(false)).ToAsyncEnumerable();
        return follows ? last.Concat(events.FollowAsync(cancellationToken).Where(matches)) : last;
    }

    /// <summary>The states of an aggregate at some of its versions.</summary>
    /// <param name="stream">Its stream.</param>
    /// <param name="versions">The versions; null stands for the latest.</param>
    /// <param name="application">The path of the assembly that folds it; a node does not need one.</param>
    /// <param name="load">Loads that assembly.</param>
    /// <param name="warn">Receives reasons to doubt the states.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <exception cref="DaybookException">There is no such aggregate or version, or the assembly is missing or wrong.</exception>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    public async Task<JsonElement[]> StatesAsync(
        StreamId stream, long?[] versions, string? application, Func<string, Assembly> load, Action<string> warn,
        CancellationToken cancellationToken)
    {
        var history = await HistoryAsync(stream, application, load, cancellationToken).ConfigureAwait(false);
        foreach (var warning in history.Warnings)
            warn(warning);
        var states = new JsonElement[versions.Length];
        for (var i = 0; i < states.Length; i++)
            states[i] = await history.AtAsync(versions[i] ?? history.Version).ConfigureAwait(false);
        return states;
    }

    /// <inheritdoc cref="BookAdmin.AreSideEffectsOffAsync"/>
    public async Task<bool> AreSideEffectsOffAsync(CancellationToken cancellationToken) =>
        (await QueryAsync<SideEffectsReport>(cancellationToken).ConfigureAwait(false)).AreOff;

    public virtual async Task<IReadOnlyList<SubscriptionRow>> SubscriptionsAsync(CancellationToken cancellationToken) =>
        (await QueryAsync<PartsReport>(cancellationToken).ConfigureAwait(false)).Subscriptions;

    /// <summary>The plugins that serve in the node.</summary>
    public async Task<IReadOnlyList<PluginRow>> PluginsAsync(CancellationToken cancellationToken) =>
        (await QueryAsync<PartsReport>(cancellationToken).ConfigureAwait(false)).Plugins;

    /// <inheritdoc cref="HostedOperations.SettleAsync"/>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book is a stored one.</exception>
    public abstract Task SettleAsync(IEnumerable<int> partitions, CancellationToken cancellationToken);

    /// <inheritdoc cref="HostedOperations.ResumeAsync"/>
    public Task<string?> ResumeAsync(string projection, int? partition, long? skip, CancellationToken cancellationToken) =>
        ActAsync("resume", new() { ["projection"] = projection, ["partition"] = partition, ["skip"] = skip }, cancellationToken);

    /// <inheritdoc cref="HostedOperations.AcceptIncompleteAsync"/>
    public Task AcceptIncompleteAsync(string projection, CancellationToken cancellationToken) =>
        ActAsync("accept", new() { ["projection"] = projection }, cancellationToken);

    /// <inheritdoc cref="HostedOperations.AcceptOrderAsync"/>
    public Task AcceptOrderAsync(string projection, CancellationToken cancellationToken) =>
        ActAsync("accept-order", new() { ["projection"] = projection }, cancellationToken);

    /// <inheritdoc cref="HostedOperations.RebuildAsync"/>
    public Task RebuildAsync(string projection, CancellationToken cancellationToken) =>
        ActAsync("rebuild", new() { ["projection"] = projection }, cancellationToken);

    /// <summary>Delivers the event of a dead letter again, and tells whether that succeeded.</summary>
    public async Task<bool> ReplayAsync(DeadLetter letter, CancellationToken cancellationToken) =>
        await ActAsync("replay", AddressOf(letter), cancellationToken).ConfigureAwait(false) is null;

    /// <summary>Deletes a dead letter.</summary>
    public Task DropAsync(DeadLetter letter, CancellationToken cancellationToken) => ActAsync("drop", AddressOf(letter), cancellationToken);

    /// <inheritdoc cref="BookAdmin.FinalizeUpgradeAsync"/>
    public virtual Task FinalizeUpgradeAsync(CancellationToken cancellationToken) => ActAsync("finalize", [], cancellationToken);

    /// <inheritdoc cref="BookAdmin.RetireSubscriptionAsync"/>
    public virtual Task RetireSubscriptionAsync(string name, CancellationToken cancellationToken) =>
        ActAsync("retire-subscription", new() { ["subscription"] = name }, cancellationToken);

    public abstract ValueTask DisposeAsync();

    /// <returns>The node's note, if the action has not done all that was asked.</returns>
    protected virtual Task<string?> ActAsync(string name, JsonObject body, CancellationToken cancellationToken) =>
        throw new DaybookException(ErrorCode.InvalidArgument, "This operation requires a running node. Specify one as http://HOST:PORT.");

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    protected abstract Task<StateHistory> HistoryAsync(
        StreamId stream, string? application, Func<string, Assembly> load, CancellationToken cancellationToken);

    protected abstract Task<TReport> RunAsync<TReport>(
        Query<TReport> query, (string Name, string? Value)[] arguments, CancellationToken cancellationToken);

    /// <summary>The partitions with the ranges that they have at this moment. They can be read beyond that.</summary>
    protected abstract Task<IReadOnlyList<MeasuredFeed>> FeedsAsync(
        bool withCopies, (string? Prefix, string? Type) only, CancellationToken cancellationToken);

    private static JsonObject AddressOf(DeadLetter letter) =>
        new() { ["reaction"] = letter.Reaction, ["stream"] = letter.Stream.Value, ["version"] = letter.Version.Value };
}
