using System.Diagnostics.CodeAnalysis;

namespace Daybook.Projections;

/// <summary>
/// A set of documents that a read model store must load or write while a projection applies events. Needed only to implement such a store.
/// </summary>
/// <remarks>The sink must perform it in its transaction before <see cref="DocumentFold{TDocument}.Steps"/> continues.</remarks>
/// <param name="Slots">The read model documents to load or write, ordered by key.</param>
/// <param name="IsWrite">True if the read model store must write these documents; false if it must load them.</param>
/// <typeparam name="TDocument">The document type.</typeparam>
[Experimental("DAYBOOK900")]
public readonly record struct DocumentStep<TDocument>(IReadOnlyList<DocumentSlot<TDocument>> Slots, bool IsWrite) where TDocument : class;
