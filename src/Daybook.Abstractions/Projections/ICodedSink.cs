namespace Daybook.Projections;

/// <summary>A sink that records which code has written each version of a projection.</summary>
internal interface ICodedSink : IVersionedSink
{
    /// <summary>Whether it can rebuild a projection without documents under another version, so that its readers follow.</summary>
    bool CanRebuild(Type projection) => false;

    /// <summary>Reads all entries. That of the code which has started last comes last.</summary>
    /// <exception cref="DaybookException">The sink cannot be read.</exception>
    ValueTask<IReadOnlyList<CodeEntry>> ReadCodesAsync(CancellationToken cancellationToken);

    /// <summary>Adds an entry or moves it to the end, in one transaction with reading the others.</summary>
    /// <param name="next">Gets all entries, and returns the new one; null for none.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    ValueTask AddCodeAsync(Func<IReadOnlyList<CodeEntry>, CodeEntry?> next, CancellationToken cancellationToken);
}

/// <summary>Says that some code may write a version of a projection.</summary>
/// <param name="Name">The name of the projection.</param>
/// <param name="Declared">The version in its attribute.</param>
/// <param name="Code">The hash of its code.</param>
/// <param name="Version">The stored version.</param>
internal sealed record CodeEntry(string Name, int Declared, uint Code, int Version)
{
    /// <summary>Whether no other code has started under its declared version since.</summary>
    public bool IsLatestIn(IEnumerable<CodeEntry> entries) =>
        this == entries.LastOrDefault(each => each.Name == Name && each.Declared == Declared);
}
