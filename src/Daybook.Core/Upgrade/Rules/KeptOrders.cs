using Daybook.Projections;

namespace Daybook.Core.Upgrade;

/// <summary>The projections whose stored builds keep the order in which an earlier release began them. Thread-safe.</summary>
internal sealed class KeptOrders
{
    private volatile Func<ProjectionId, bool>? _has;

    /// <summary>The text that stands for a projection in the book's record.</summary>
    public static string EntryOf(ProjectionId projection) => $"{projection.Name}/{projection.Version}";

    /// <param name="kept">The entries in the book's record; null for a book that no earlier release has used.</param>
    /// <param name="own">The names of the program's projections. Those of plugins are not recorded, so all of them keep their order.
    /// </param>
    public void Learn(IReadOnlyCollection<string>? kept, IReadOnlyCollection<string> own) =>
        _has = projection => kept is not null && (kept.Contains(EntryOf(projection)) || !own.Contains(projection.Name));

    /// <summary>Also true if the book could not be opened, so that no build is refused without its record.</summary>
    public bool Has(ProjectionId projection) => _has?.Invoke(projection) != false;
}
