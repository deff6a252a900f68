using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>What a fold does besides calling <c>Create</c> and <c>Apply</c>; see docs/reference/marten.md.</summary>
[UnconditionalSuppressMessage("Trimming", "IL2070", Justification = "Generated models keep all members of their states.")]
internal sealed record StateConventions
{
    private const BindingFlags Instance = BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance;

    public static StateConventions None { get; } = new();

    /// <summary>Receives the aggregate's key; null if nothing does.</summary>
    public IdProperty? Id { get; init; }

    /// <summary>Receives the stream's version after each event; null if nothing does.</summary>
    public VersionMember? Version { get; init; }

    /// <summary>Say whether an event ends the state; null for none.</summary>
    public FoldMethods<Func<object, object, EventContext, bool>>? Deletions { get; init; }

    /// <summary>Makes the state for a stored event that has only an <c>Apply</c>; null if such an event is skipped.</summary>
    public ConstructorInfo? Fallback { get; init; }

    /// <summary>Names the conventions, which are part of the fold's id; empty for none.</summary>
    public string Rules => string.Concat(
        Id is null ? "" : "id ", Version is null ? "" : $"version {Version.Name} ",
        Deletions is null ? "" : "delete ", Fallback is null ? "" : "fallback ");

    /// <exception cref="DaybookException">A <c>ShouldDelete</c> method cannot be called.</exception>
    public static StateConventions Of(AggregateModel aggregate) => new()
    {
        Id = IdProperty.Of(aggregate.StateType),
        Version = VersionMember.Of(aggregate.StateType),
        Deletions = DeletionRules.Compile(aggregate.StateType),
        Fallback = aggregate.Parameters.All(aggregate.Creates) ? null : ParameterlessOf(aggregate.StateType),
    };

    public static ConstructorInfo? ParameterlessOf(Type state) => state.IsAbstract ? null : state.GetConstructor(Instance, []);
}
