using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Knows where the records of a stream are, so that they can be read together. Is called on many threads.</summary>
internal interface IStreamPlaces
{
    /// <summary>
    /// The known places of records that advanced a stream, in ascending order, each with the last version that it gave the stream. For a
    /// prepared transaction it is the committing record. The list is only a hint: it may be empty, have gaps, and name deleted records.
    /// </summary>
    /// <returns>Those with a version from <paramref name="from"/> to <paramref name="to"/>, and the first one after that.</returns>
    /// <exception cref="DaybookException">The places cannot be read. The caller then follows the chain.</exception>
    ValueTask<IReadOnlyList<(long Version, Location At)>> FindAsync(string stream, long from, long to, CancellationToken cancellationToken);
}
