using Daybook.Projections;

namespace Daybook.Testing.Compliance;

/// <summary>A test event that adds an amount to the documents with the given keys.</summary>
/// <param name="Keys">The keys of the documents to which this test event adds its amount.</param>
/// <param name="Amount">The amount to add. A document whose sum reaches zero is deleted.</param>
public sealed record Added(decimal Amount, params string[] Keys);

/// <summary>
/// A test event that makes the sample <see cref="CountingProjection"/> throw, to check how a read model store handles errors.
/// </summary>
/// <param name="Inside">
/// The key of the document whose update this test event makes fail. If null, the projection throws earlier, when it chooses which documents
/// to update.
/// </param>
public sealed record Broken(string? Inside = null);

/// <summary>
/// A test event that makes the sample <see cref="CountingProjection"/> use the given document keys, to check that invalid keys are
/// rejected.
/// </summary>
/// <param name="Keys">The document keys that the sample projection uses for this event. They may be null or invalid.</param>
public sealed record Keyed(IEnumerable<string>? Keys);

/// <summary>A sample document with a running total and an event count, used to test read model stores.</summary>
/// <param name="Sum">The total of the amounts that events have added to this test document.</param>
/// <param name="Count">The number of events applied to this test document. It shows whether an event was applied twice.</param>
/// <param name="Note">
/// Optional text that a test can store in this sample document. Default null; the sample projections never set it.
/// </param>
public sealed record Tally(decimal Sum, long Count, string? Note = null);

/// <summary>The sample projection that the compliance suite uses to test read model stores.</summary>
[Projection("tally")]
public sealed class CountingProjection : IDocumentProjection<Tally>
{
    /// <inheritdoc/>
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body switch
    {
        Added added => added.Keys,
        Broken { Inside: { } key } => [key],
        Broken => throw new InvalidOperationException("broken in KeysOf"),
        Keyed keyed => keyed.Keys!,
        _ => [],
    };

    /// <inheritdoc/>
    public Tally? Apply(string key, Tally? document, ProjectedEvent projected)
    {
        if (projected.Body is not Added added)
            throw new InvalidOperationException("broken in Apply");
        var sum = (document?.Sum ?? 0m) + added.Amount;
        return sum == 0m ? null : new Tally(sum, (document?.Count ?? 0) + 1);
    }
}

/// <summary>
/// Version 2 of the sample <see cref="CountingProjection"/>, for testing version changes. It doubles each amount that it adds.
/// </summary>
[Projection("tally", Version = 2)]
public sealed class CountingProjection2 : IDocumentProjection<Tally>
{
    /// <inheritdoc/>
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Added added ? added.Keys : [];

    /// <inheritdoc/>
    public Tally? Apply(string key, Tally? document, ProjectedEvent projected) =>
        new((document?.Sum ?? 0m) + (2 * ((Added)projected.Body).Amount), (document?.Count ?? 0) + 1);
}
