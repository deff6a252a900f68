using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Core.Upgrade;

/// <summary>A type that behaved differently up to 0.6.0, unless it had the edition. A book does not record whether it had.</summary>
/// <param name="Type">The state, the projection, or the class of the handler.</param>
/// <param name="Text">What changes, as sentences.</param>
internal sealed record RuleChange(Type Type, string Text)
{
    public static IEnumerable<RuleChange> OfStates(BookModel model) =>
        from aggregate in model.Aggregates
        where !CodeOrigin.IsDaybook(aggregate.StateType.Assembly)
        let changes = string.Join("; ", ChangesOf(aggregate))
        where changes.Length > 0
        select new RuleChange(aggregate.StateType,
            $"State '{aggregate.StateType}': {changes}. Its aggregates are folded again, but those whose events are deleted keep their " +
            "snapshots.");

    public static IEnumerable<RuleChange> OfHandlers(BookModel model) =>
        from command in model.Commands
        where command.ValidatedBy.Length > 0
        select new RuleChange(command.Method!.DeclaringType!,
            $"Handler of '{command.CommandType}': {string.Join(" and ", command.ValidatedBy)} can now reject the command.");

    public static IEnumerable<RuleChange> OfProjections(IEnumerable<OrderRule> projections) =>
        from rule in projections
        where rule.IsDefault
        select new RuleChange(rule.Class,
            $"Projection '{rule.Class}': its stored build keeps its rows and its order, but a failing event now stops all partitions " +
            "of an ordered build. New builds run by command, so if its code relies on rising offsets, set Order = " +
            "ProjectionOrder.ByRecord.");

    private static IEnumerable<string> ChangesOf(AggregateModel aggregate)
    {
        var conventions = aggregate.Conventions;
        if (conventions.Id is not null)
            yield return "Id is set to the aggregate's key";
        if (conventions.Version is { } version)
            yield return $"{version.Name} is set to the version of the stream";
        if (conventions.Deletions is not null)
            yield return "ShouldDelete is called";
        if (conventions.Fallback is not null)
            yield return "an event that has no Create method starts from the parameterless constructor";
        if (aggregate.KeepsIgnoredMembers)
            yield return "members that the serializer ignores keep their values";
    }
}
