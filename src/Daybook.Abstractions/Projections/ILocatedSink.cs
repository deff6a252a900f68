namespace Daybook.Projections;

/// <summary>A sink that all processes of a book share.</summary>
internal interface ILocatedSink
{
    /// <summary>Names where the read models are. The text is the same for all processes that use them, however they connect.</summary>
    ValueTask<string> LocateAsync(CancellationToken cancellationToken);

    /// <summary>Replaces the sink's mark. Processes that read the same mark afterward share the sink, whatever its name.</summary>
    ValueTask WriteMarkAsync(Guid mark, CancellationToken cancellationToken);

    /// <returns>Null if the sink has no mark.</returns>
    ValueTask<Guid?> ReadMarkAsync(CancellationToken cancellationToken);
}
