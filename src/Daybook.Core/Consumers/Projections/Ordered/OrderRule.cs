using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Projections;

/// <summary>The order that a projection of the application asks for.</summary>
internal sealed class OrderRule
{
    private readonly ProjectionOrder _declared;

    public OrderRule(Type projection, ProjectionOrder declared)
    {
        Class = projection;
        HasLookups = DocumentLookups.AreUsedBy(projection);
        _declared = HasLookups ? ProjectionOrder.ByCommand : declared;
        FoldsConcurrently = TypeReflection.IsSupported && !HasFields(projection);
    }

    public Type Class { get; }

    /// <summary>Whether it reads other documents while it folds, which needs the order by command.</summary>
    public bool HasLookups { get; }

    /// <summary>Whether an ordered build folds different documents at the same time. A field or a service may rely on one call at a time.
    /// </summary>
    public bool FoldsConcurrently { get; }

    /// <summary>Whether the projection names no order.</summary>
    public bool IsDefault => _declared == ProjectionOrder.Automatic;

    /// <summary>Whether a new build should have one runner for all partitions.</summary>
    public bool WantsMerge => _declared != ProjectionOrder.ByPartition;

    /// <summary>The order for a new build.</summary>
    public ProjectionOrder Wanted => IsDefault ? ProjectionOrder.ByCommand : _declared;

    /// <summary>Why it wants that order.</summary>
    public string Reason => HasLookups ? "The projection has lookups." : IsDefault ? "It is the default." : "The projection declares it.";

    private bool IsOfStates => Class.IsAssignableTo(typeof(IComputedProjection));

    /// <summary>Null for anything but a projection.</summary>
    public static OrderRule? Of(MemberInfo reader) =>
        reader is Type type && type.GetCustomAttribute<ProjectionAttribute>() is { } attribute ? new(type, attribute.Order) : null;

    /// <summary>Why a sink cannot hold an ordered build; null if it can.</summary>
    public static string? ObstacleOf(IProjectionWriter writer, bool isSpread) => writer switch
    {
        not IAtomicWriter => "Its sink cannot store one position for all partitions.",
        IAtomicWriter { IsShared: false } when isSpread => "Its sink is local to one of several owners.",
        _ => null,
    };

    /// <summary>Whether a build gives what the projection relies on. Offsets rise by record too, even after leaving the order.</summary>
    /// <remarks>A default projection keeps the order in which an earlier release began its build.</remarks>
    public bool IsMetBy(ProjectionOrder view, bool hasLeft) =>
        WantsMerge ? !hasLeft && (IsDefault || view == Wanted) : view != ProjectionOrder.ByCommand;

    /// <summary>How the application chooses an order.</summary>
    public string SettingFor(ProjectionOrder order) =>
        $"{(IsOfStates ? "pass order:" : "set Order =")} {nameof(ProjectionOrder)}.{order}";

    public DaybookException Refusal(string causeAndRemedy) => new(ErrorCode.InvalidArgument,
        $"{(IsOfStates ? $"AddReadModel<{Class.GenericTypeArguments[0].Name}>" : $"The projection '{Class}'")} cannot get its " +
        $"events in the order {Wanted}. {causeAndRemedy}");

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    private static bool HasFields(Type? type)
    {
        const BindingFlags All = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        return type is not null && (Array.Exists(type.GetFields(All), static field => !field.IsLiteral) || HasFields(type.BaseType));
    }
}
