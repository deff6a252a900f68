using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Partition;

namespace Daybook;

/// <summary>
/// A place outside the journals that has users' data. Every <see cref="RemovalKind"/> takes these steps in every place, in this order.
/// All but the last run on the owner of each partition. Any of them may be repeated, and long work calls <c>Job.Heartbeat</c>.
/// </summary>
internal interface IDataPlace
{
    /// <summary>Runs before an order is placed, and in every dry run. It writes nothing.</summary>
    ValueTask CheckAsync(PartitionOwner owner, RemovalScope scope, IRemovalFindings findings, CancellationToken cancellationToken) =>
        default;

    /// <summary>The dry run. It writes nothing, and reports what <see cref="EditAsync"/> would change, what would keep an old value, and
    /// what cannot be searched.</summary>
    ValueTask SurveyAsync(PartitionOwner owner, IDataSurvey survey, CancellationToken cancellationToken) => default;

    /// <summary>Edits what was copied from a partition, once its journal is rewritten or no process has the erased key.</summary>
    /// <param name="owner">The partition's owner. After a rewrite it is a new one, whose jobs have read no old event.</param>
    /// <param name="editor">Says what becomes of each value.</param>
    /// <param name="cancellationToken">Ends with the ownership.</param>
    ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, CancellationToken cancellationToken) => default;

    /// <summary>Runs once all partitions are edited, and before the stores are purged.</summary>
    /// <returns>False while it works in the background. It is then called again.</returns>
    ValueTask<bool> FollowAsync(
        PartitionOwner owner, RemovalOrder order, RemovalScope scope, IRemovalFindings findings, CancellationToken cancellationToken) =>
        new(true);

    /// <summary>Runs in any one process, after all else.</summary>
    ValueTask FinishAsync(CancellationToken cancellationToken) => default;
}

/// <summary>What a place needs for a dry run. Not thread-safe.</summary>
internal interface IDataSurvey
{
    /// <summary>Edits values as the removal will.</summary>
    IDataEditor Editor { get; }

    /// <summary>Whether JSON from a stream has a value that is redacted, encrypted or not. False for other removals.</summary>
    ValueTask<bool> HasOldValueAsync(StreamId stream, byte[] json, CancellationToken cancellationToken);

    /// <summary>Counts one change or deletion under a plural, such as "Commands in the outbox".</summary>
    void Changes(string kind);

    /// <summary>Adds a sentence about something that stays.</summary>
    void Remains(string sentence);
}

/// <summary>Takes removed data out of values that were copied from streams. All names are stored names. Not thread-safe.</summary>
internal interface IDataEditor
{
    RemovalScope Scope { get; }

    /// <summary>Whether a stream's events are deleted, and with them the commands that need it.</summary>
    bool Deletes(StreamId stream);

    /// <summary>Whether the removal redacts the state of a stream.</summary>
    bool IsStale(string stream);

    /// <summary>Edits a value that comes from a stream.</summary>
    /// <returns>The value to keep, which is the same array if nothing changes; null to delete it, along with the stream's name.</returns>
    ValueTask<byte[]?> EditAsync(StreamId stream, byte[] json, CancellationToken cancellationToken);

    /// <summary>Edits the copy of an event.</summary>
    /// <returns>The same object if nothing changes; null to delete it.</returns>
    ValueTask<RecordedEvent?> EditAsync(RecordedEvent copy, CancellationToken cancellationToken);

    /// <summary>Edits the commands of timers.</summary>
    /// <returns>The timers that change. One without a command ends.</returns>
    ValueTask<List<TimerRow>> EditAsync(List<TimerRow> timers, CancellationToken cancellationToken);

    /// <summary>Edits the error of an attempt at an event or command. It may quote any aggregate that the attempt has read.</summary>
    string EditError(StreamId stream, long version, string error);
}
