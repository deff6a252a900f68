namespace Daybook.Projections;

/// <summary>Decides when a read model may be read. Its methods throw if the documents must not be read.</summary>
internal interface IReadGate
{
    /// <summary>Returns when the read model has been complete, and shows no less than another version has shown.</summary>
    ValueTask PassStaleAsync(CancellationToken cancellationToken);

    /// <summary>Returns when the read model also has every command that was acknowledged before the call.</summary>
    /// <param name="reads">How many reads of this query have found the sink behind the returned checkpoints.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <returns>The checkpoints that the read must find in the same snapshot as the documents, by partition. It may be empty.</returns>
    ValueTask<JournalOffset[]> PassAsync(int reads, CancellationToken cancellationToken);
}

/// <summary>A read model that awaits its gate itself, because it checks the checkpoints in the statement that reads the
/// documents.</summary>
internal interface IGatedReadModel
{
    /// <summary>Null outside a book.</summary>
    IReadGate? Gate { get; set; }
}
