using Daybook.Projections;

namespace Daybook;

/// <summary>Extension methods that make aggregates queryable without a projection class.</summary>
public static class ReadModelBuilderExtensions
{
    /// <summary>
    /// Registers a read model that holds the current state of each aggregate of a type, under the aggregate's key. Query it through
    /// <see cref="IReadModel{TDocument}"/>.
    /// </summary>
    /// <remarks>
    /// It is a document projection over the state's own <c>Create</c> and <c>Apply</c> methods, and is rebuilt when they or the type
    /// change. Every process that queries it must register the same handlers and upcasts.
    /// </remarks>
    /// <typeparam name="TState">The state of a registered aggregate.</typeparam>
    /// <param name="builder">The book.</param>
    /// <param name="repliesWait">See <see cref="ProjectionAttribute.RepliesWait"/>.</param>
    /// <param name="indexes">Declares its indexes, as <see cref="IIndexedProjection{TDocument}.DeclareIndexes"/> does.</param>
    /// <param name="order">By default, queries see whole transactions. With <see cref="ProjectionOrder.ByPartition"/> they do not,
    /// and it cannot be built once events are gone. That has no effect if tags name the state. Changing it rebuilds the read model.</param>
    /// <param name="name">The projection's name. Default: the aggregate's category, with underscores for hyphens.</param>
    /// <param name="revision">Change it to rebuild the read model although the code is the same.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is not allowed, or the state was added twice.
    /// When the book is opened: the state holds personal data, or cannot be kept as a document; the message has the remedy.</exception>
    /// <example>
    /// <code>
    /// builder.AddReadModel&lt;Seat&gt;(indexes: index =&gt; index.By(seat =&gt; seat.Price));
    /// </code>
    /// </example>
    public static DaybookBuilder AddReadModel<TState>(
        this DaybookBuilder builder, bool repliesWait = false, Action<DocumentIndexes<TState>>? indexes = null,
        ProjectionOrder order = ProjectionOrder.Automatic, string? name = null, int revision = 0)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(builder);
        builder.Projections.AddStates(StateReadModel.Of(typeof(TState), name, order, revision), repliesWait, indexes);
        return builder;
    }
}
