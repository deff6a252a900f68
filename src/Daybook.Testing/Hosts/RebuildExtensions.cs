using Daybook.Projections;
using Daybook.Testing.Scenarios;

namespace Daybook.Testing;

/// <summary>Lets a test check a projection that declares <see cref="ProjectionAttribute.Handles"/>.</summary>
public static class RebuildExtensions
{
    private const int MostDifferences = 10;

    /// <summary>
    /// Waits until the book has settled, and checks that a projection's documents are those that a rebuild would give. Call it after each
    /// removal that the projection handles by itself.
    /// </summary>
    /// <param name="book">The book. No commands may be sent meanwhile.</param>
    /// <param name="projection">The name of a projection with documents.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="ScenarioException">Documents differ. The message shows the first ones.</exception>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: there is no such projection, or its events have expired.
    /// </exception>
    public static async Task ExpectEqualsRebuildAsync(this Book book, string projection, CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(book);
        ArgumentNullException.ThrowIfNull(projection);
        await book.WaitUntilSettledAsync(cancellationToken: cancellationToken).ConfigureAwait(false);
        var differences = await IBookHost.Of(book).CompareWithRebuildAsync(projection, cancellationToken).ConfigureAwait(false);
        if (differences.Count > 0)
            throw new ScenarioException($"{differences.Count} documents of projection '{projection}' differ from a rebuild:" +
                string.Concat(differences.Take(MostDifferences).Select(each => $"{Environment.NewLine}  {each}")));
    }
}
