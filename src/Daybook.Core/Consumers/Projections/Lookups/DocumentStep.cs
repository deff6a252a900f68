using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections;

/// <summary>A request to the read model store to load or write some documents.</summary>
/// <remarks>The sink must perform it in its transaction before <see cref="DocumentFold{TDocument}.Steps"/> continues.</remarks>
/// <param name="Slots">The documents, ordered by key.</param>
/// <param name="IsWrite">True if the step's documents must be written; false if they must be loaded.</param>
/// <typeparam name="TDocument">The document type.</typeparam>
[Experimental("DAYBOOK900")]
public readonly record struct DocumentStep<TDocument>(IReadOnlyList<DocumentSlot<TDocument>> Slots, bool IsWrite) where TDocument : class;
