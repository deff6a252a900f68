using System.Globalization;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook;

/// <summary>What a model makes of a <see cref="StateReadModel"/>.</summary>
/// <param name="Id">Its version changes with everything that decides the content of the documents.</param>
/// <param name="Order">By command or by partition.</param>
/// <param name="FormerVersion">The version that releases up to 0.6.0 give the same registration.</param>
internal readonly record struct StateBuild(ProjectionId Id, ProjectionOrder Order, int FormerVersion);

/// <summary>A read model of an aggregate's states, as the application has registered it.</summary>
internal sealed record StateReadModel(Type State, string Name, ProjectionOrder Order, int Revision)
{
    private const string OwnProjection = "Write a projection with the members that queries need, and register it with AddProjection";

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no projection can have the name.</exception>
    public static StateReadModel Of(Type state, string? name, ProjectionOrder order, int revision)
    {
        var added = new StateReadModel(state, name ?? AggregateModel.CategoryOf(state).Replace('-', '_'), order, revision);
        if (order is not (ProjectionOrder.Automatic or ProjectionOrder.ByCommand or ProjectionOrder.ByPartition))
            throw added.Refusal($"it cannot run {order}. Pass ProjectionOrder.ByCommand or ByPartition");
        return ProjectionId.IsName(added.Name) ? added
            : throw added.Refusal($"'{added.Name}' cannot name a projection. Pass a name; {ProjectionId.NameRule} characters");
    }

    /// <exception cref="DaybookException">The state is not registered, or its documents would be unsafe or differ from it.</exception>
    public StateBuild In(BookModel model)
    {
        var aggregate = model.Aggregate(State);
        var isTagged = aggregate.Tags?.Names(aggregate) == true;
        if (WhyRefused(aggregate, isTagged) is { } why)
            throw Refusal(why);
        var isByCommand = Order != ProjectionOrder.ByPartition || isTagged; // a tagged event comes with the partition of another aggregate
        var order = isByCommand ? ProjectionOrder.ByCommand : ProjectionOrder.ByPartition;
        var former = VersionOf(Order == ProjectionOrder.ByCommand || isTagged, PropertyCode.Of(State, withSettable: false));
        return new(new ProjectionId(Name, VersionOf(isByCommand, PropertyCode.Of(State))), order, former);

        int VersionOf(bool byCommand, string properties)
        {
            var text = string.Create(CultureInfo.InvariantCulture,
                $"{aggregate.Category} {aggregate.BuiltFold.Written} {aggregate.ShapeFingerprint} {byCommand} {Revision} {properties}");
            return ComputedProjections.VersionOf(FoldIdentity.IdOf(text, version: 1));
        }
    }

    public DaybookException Refusal(string causeAndRemedy) =>
        new(ErrorCode.InvalidArgument, $"AddReadModel<{State.Name}> cannot be used: {causeAndRemedy}.");

    private static string? WhyRefused(AggregateModel aggregate, bool isTagged)
    {
        if (aggregate.HoldsPersonalData)
            return "its events have [PersonalData], which a document would keep in plain text after the subject is forgotten. Move that " +
                $"data to an aggregate of its own. Or: {OwnProjection}; it must handle DataSubjectForgotten";
        if (aggregate.Form.WhyUnstored is { } loss)
            return $"the state does not read back from JSON. {loss} Or: {OwnProjection}";
        if (aggregate.IgnoredInFold is { } member)
            return $"its Create or Apply methods use '{member}', which has [JsonIgnore], so a document would lose its value between two " +
                $"events. Store it, with [JsonInclude] if it is not public. Or: {OwnProjection}";
        if (aggregate.IsPlainClass && !TypeReflection.IsSupported)
            return $"a program without reflection cannot check that JSON keeps all members of a class that changes itself. {OwnProjection}";
        if (aggregate.BuiltFold.Unverified is { } fold)
            return "its fold uses a value that cannot be compared between starts, so a change would not rebuild the documents. Use plain " +
                $"values. If the value never changes a state, mark the type with {new FoldIdentity(fold).DeclarationFor(fold)}";
        if (isTagged && ReadsVersions(aggregate))
            return "tags name it, and it takes an EventContext or has a Version. A projection gets a tagged event once, without its " +
                $"version in the other streams. Put the values that the state needs into its events. Or: {OwnProjection}";
        return null;
    }

    private static bool ReadsVersions(AggregateModel aggregate)
    {
        var deletions = aggregate.Conventions.Deletions is null ? [] : DeletionRules.MethodsOf(aggregate.StateType);
        return aggregate.WrapsEvents || aggregate.Conventions.Version is not null
            || deletions.SelectMany(method => method.GetParameters()).Any(parameter => parameter.ParameterType == typeof(EventContext));
    }
}
