using Daybook.Core.Log;

namespace Daybook.Core.Rpc;

/// <summary>The dead letters of named subscriptions. A <see cref="LetterAddress"/> has the name of the subscription.</summary>
internal interface IParkedLetters
{
    /// <summary>The letters that wait for an operator.</summary>
    ValueTask<List<ParkedRecord>> ListAsync(string subscription, CancellationToken cancellationToken);

    /// <summary>The copy of the event; null if no such letter waits.</summary>
    ValueTask<ParkedCopy?> ReadAsync(LetterAddress parked, CancellationToken cancellationToken);

    ValueTask DropAsync(LetterAddress parked, CancellationToken cancellationToken);

    /// <summary>Applies <see cref="SubscriptionState.NotesIn"/> of a partition that this process owns. Does nothing below level 0.3.0,
    /// where earlier releases look for parked events in the record.</summary>
    ValueTask ApplyNotesAsync(LocalPartitionClient owner, string subscription, PartitionId partition, CancellationToken cancellationToken);
}

/// <summary>The event in a letter, with the reason and time of its last failure.</summary>
internal sealed record ParkedCopy(RecordedEvent Recorded, string Reason, DateTimeOffset At);
