using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook;

/// <summary>
/// A place outside the journals where a feature keeps users' data. No redaction and no deletion of a tenant ends before it is edited.
/// Keep personal data in its stored, encrypted form or leave it out, so that forgetting a subject covers the place too.
/// </summary>
internal interface IDataPlace
{
    /// <summary>Edits what was copied from a partition, whose journal is already rewritten. It may be repeated.</summary>
    /// <param name="owner">The partition's owner. It has taken over after the rewrite, so its jobs have read no old event.</param>
    /// <param name="editor">Says what becomes of each value.</param>
    /// <param name="job">Long work reports its progress here.</param>
    /// <param name="cancellationToken">Ends with the ownership.</param>
    ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, Job job, CancellationToken cancellationToken);

    /// <summary>The dry run of a redaction. It writes nothing, and reports what <see cref="EditAsync"/> would change, what would keep an
    /// old value, and what cannot be searched.</summary>
    ValueTask SurveyAsync(PartitionOwner owner, IDataSurvey survey, CancellationToken cancellationToken);
}

/// <summary>What a place needs for the dry run of a redaction. Not thread-safe.</summary>
internal interface IDataSurvey
{
    /// <summary>Edits values as the redaction will.</summary>
    IDataEditor Editor { get; }

    /// <summary>Whether JSON from a stream of the redaction's tenant has an old value, encrypted or not.</summary>
    ValueTask<bool> HasOldValueAsync(StreamId stream, byte[] json, CancellationToken cancellationToken);

    /// <summary>Counts one change under a plural, such as "Commands in the outbox".</summary>
    void Changes(string kind);

    /// <summary>Adds a sentence under "Not changed".</summary>
    void Remains(string sentence);
}

/// <summary>Takes removed data out of values that were copied from streams. Not thread-safe.</summary>
internal interface IDataEditor
{
    /// <summary>Whether it deletes all of a tenant's values and dead letters, and changes nothing else.</summary>
    bool DeletesTenant { get; }

    /// <summary>Whether the removal changes the state of the stream with this stored name.</summary>
    bool IsStale(string stream);

    /// <param name="stream">The stored name of the stream that the value comes from.</param>
    /// <param name="json">The value.</param>
    /// <param name="cancellationToken">Stops loading keys.</param>
    /// <returns>The value to keep, which is the same array if nothing changes; null to delete it, along with the stream's name.</returns>
    ValueTask<byte[]?> EditAsync(StreamId stream, byte[] json, CancellationToken cancellationToken);
}
