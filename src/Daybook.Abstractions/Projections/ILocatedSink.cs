namespace Daybook.Projections;

/// <summary>A sink that all processes of a book share.</summary>
internal interface ILocatedSink
{
    /// <summary>Names where the read models are. The text is the same for all processes that use them, however they connect.</summary>
    ValueTask<string> LocateAsync(CancellationToken cancellationToken);
}
