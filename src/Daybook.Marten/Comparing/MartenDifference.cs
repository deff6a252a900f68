namespace Daybook.Marten;

/// <summary>A stream for which the book does not give Marten's state, or for which that could not be checked.</summary>
/// <param name="Tenant">The stream's tenant in Marten; null for the default tenant.</param>
/// <param name="Id">The stream's id in Marten, as text.</param>
/// <param name="Kind">What is wrong.</param>
/// <param name="Detail">The cause, or the first members that differ with both values. It may contain personal data.</param>
public sealed record MartenDifference(string? Tenant, string Id, MartenDifferenceKind Kind, string Detail)
{
    /// <summary>Returns the difference as one line of text.</summary>
    public override string ToString() => $"{Kind} '{Id}'{(Tenant is null ? "" : $" of tenant '{Tenant}'")}: {Detail}";
}

/// <summary>The kinds of <see cref="MartenDifference"/>.</summary>
public enum MartenDifferenceKind
{
    /// <summary>The book has no such stream in the aggregate's category and the tenant's scope.</summary>
    Missing,

    /// <summary>The book cannot fold the stream, for example because an event type is not registered or an <c>Apply</c> throws.</summary>
    NotFolded,

    /// <summary>Marten has deleted the aggregate, or never created it, but the book has a state.</summary>
    Deleted,

    /// <summary>Members have different values, or only Marten has a state.</summary>
    Different,

    /// <summary>Marten cannot aggregate the stream or serialize a state, or the two classes have no member in common.</summary>
    NotCompared,
}
