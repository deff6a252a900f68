using System.Security.Cryptography;
using Daybook.Core.Model;

namespace Daybook;

/// <summary>The state of an aggregate at the notice of a redaction, folded from the redacted events. It travels with the notice.</summary>
internal sealed class RedactedState(AggregateModel aggregate, StreamId stream)
{
    private readonly HashSet<string> _later = [];

    public Type Type => aggregate.StateType;

    /// <summary>The state after the events that precede the notice in its partition, in the form in which states are kept.</summary>
    public object? Kept { get; set; }

    /// <summary>Why the state could not be folded; null if it could.</summary>
    public DaybookException? Failure { get; set; }

    /// <returns>Null if no read model has the state that the notice is about.</returns>
    public static RedactedState? Of(RecordedEvent notice) => notice.AsStored.Attachment.Value as RedactedState;

    /// <summary>Adds a later state that a build by command may have reached: it gets a transaction at its decision, which can precede the
    /// notice although the partition has recorded the commit after it.</summary>
    public void AddLater(object? kept) => _later.Add(HashOf(aggregate.Form.Open(kept)));

    /// <summary>The document without the old values.</summary>
    /// <exception cref="DaybookException">It cannot be told, so the projection reloads its states, or parks.</exception>
    public object? Replace(object? document)
    {
        if (Failure is not null)
            return document is null ? null : throw new DaybookException(Failure.Code,
                $"The document of '{stream}' may have a redacted value, and its state cannot be folded again. {Failure.Message}", Failure);
        var state = aggregate.Form.Open(Kept);
        var before = HashOf(state);
        if (_later.All(later => later == before))
            return state;
        var hash = HashOf(document);
        return hash == before || _later.Contains(hash) ? document : throw new DaybookException(ErrorCode.HandlerFailed,
            $"The document of '{stream}' has a redacted value, and the aggregate changed during the redaction, so its version is not " +
            "known. Rebuild the read model, or change the revision in AddReadModel.");
    }

    private string HashOf(object? state) => state is null ? "" : Convert.ToHexString(SHA256.HashData(aggregate.Form.Serialized(state)));
}
