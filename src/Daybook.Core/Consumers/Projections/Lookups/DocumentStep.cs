using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections;

/// <summary>What a sink must do in its transaction before <see cref="DocumentFold{TDocument}.Steps"/> continues.</summary>
/// <param name="Slots">The documents, ordered by key.</param>
/// <param name="IsWrite">True to write them, and false to load them.</param>
/// <typeparam name="TDocument">The document type.</typeparam>
[Experimental("DAYBOOK900")]
public readonly record struct DocumentStep<TDocument>(IReadOnlyList<DocumentSlot<TDocument>> Slots, bool IsWrite) where TDocument : class;
