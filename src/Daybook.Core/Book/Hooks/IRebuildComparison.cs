namespace Daybook;

/// <summary>Compares the documents of an idle book with a rebuild in memory, for tests of projections that handle removals.</summary>
internal interface IRebuildComparison
{
    /// <returns>A sentence for each document that differs.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no rebuild is possible.</exception>
    ValueTask<List<string>> RunAsync(string projection, CancellationToken cancellationToken);
}
