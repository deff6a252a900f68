using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

internal sealed partial class ProjectionRegistrations
{
    private readonly List<StateReadModel> _states = [];

    /// <summary>Whether a read model has the states of an aggregate.</summary>
    internal bool HasStates => _states.Count > 0;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the state was added before.</exception>
    internal void AddStates<TState>(StateReadModel added, bool repliesWait, Action<DocumentIndexes<TState>>? indexes)
        where TState : class
    {
        if (Documents.Contains(typeof(TState)))
            throw added.Refusal("the book already has a read model of that type. Remove one of the two");
        _states.Add(added);
        Documents.Add(typeof(TState));
        Services.Add(InjectedReadModel<TState>.Register);
        _all.Add(new Registration(typeof(StateProjection<TState>), typeof(TState), _ => new(added.Name, 1), Open)
        {
            RepliesWait = repliesWait,
        });

        OpenProjection Open(IProjectionSink sink, ProjectionParts parts)
        {
            var models = parts.Models!;
            var projection = new StateProjection<TState>(added.In(models.First), models, indexes, parts.Site.IsFinalized);
            return ComputedProjections.Open(projection.GetType(), projection.Id, () => OpenDocuments(sink, projection))
                with { Audience = projection.Audience, RepliesWait = repliesWait, State = typeof(TState) };
        }
    }

    /// <summary>The read models of states, by their types.</summary>
    /// <inheritdoc cref="StateReadModel.In" path="/exception"/>
    internal Dictionary<Type, StateBuild> StatesIn(BookModel model) => _states.ToDictionary(each => each.State, each => each.In(model));
}
