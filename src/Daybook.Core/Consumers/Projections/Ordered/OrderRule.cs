using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using Daybook.Coordination;

namespace Daybook.Projections;

/// <summary>The order that a projection of the application asks for, from its attribute and its edition.</summary>
internal sealed class OrderRule
{
    private const OffsetUse AnyUse = OffsetUse.Event | OffsetUse.Batch;

    private readonly ProjectionOrder _declared;
    private readonly Edition _edition;
    private readonly Lazy<OffsetUse> _offsets;

    private OrderRule(Type projection, ProjectionOrder declared, Func<EventUses?> inspect)
    {
        Class = projection;
        IsAtomic = ProjectionAttribute.IsAtomic(projection);
        _declared = IsAtomic ? ProjectionOrder.ByCommand : declared;
        _edition = Edition.Of(projection);
        FoldsConcurrently = _edition.FoldsConcurrently && TypeReflection.IsSupported && !HasFields(projection);
        _offsets = _edition.OrdersByCommand ? new(AnyUse) : new(() => inspect()?.Offsets ?? AnyUse);
    }

    public Type Class { get; }

    public bool IsAtomic { get; }

    /// <summary>Whether an ordered build folds different documents at the same time. A field or a service may rely on one call at a time.
    /// </summary>
    public bool FoldsConcurrently { get; }

    /// <summary>Whether <see cref="Wanted"/> comes from inspecting the code.</summary>
    public bool IsGuessed => _declared == ProjectionOrder.Automatic && !_edition.OrdersByCommand;

    /// <summary>Whether a new build should have one runner for all partitions.</summary>
    public bool WantsMerge => _declared != ProjectionOrder.ByPartition;

    /// <summary>The order for a new build.</summary>
    public ProjectionOrder Wanted => _declared != ProjectionOrder.Automatic ? _declared
        : IsGuessed && _offsets.Value != OffsetUse.None ? ProjectionOrder.ByRecord
        : ProjectionOrder.ByCommand;

    /// <summary>Whether a failing event stops all partitions. Otherwise the others continue, and the build leaves the order.</summary>
    public bool StopsAsAWhole => IsAtomic || (_edition.StopsAsAWhole && WantsMerge);

    /// <inheritdoc cref="Edition.RequiresOrder"/>
    public bool IsRequired => _edition.RequiresOrder;

    /// <summary>Whether each batch of a build by record must have the events of one partition only.</summary>
    public bool SplitsBatches => _offsets.Value.HasFlag(OffsetUse.Batch);

    /// <summary>Why it wants that order.</summary>
    public string Reason => IsAtomic ? "The projection is atomic."
        : _declared != ProjectionOrder.Automatic ? "The projection declares it."
        : !IsGuessed ? "It is the edition's default."
        : Wanted == ProjectionOrder.ByCommand ? "Guessed: its code reads no positions."
        : "Guessed: its code may read positions.";

    /// <summary>Null for anything but a projection.</summary>
    public static OrderRule? Of(MemberInfo reader, Func<EventUses?> inspect) =>
        reader is Type type && type.GetCustomAttribute<ProjectionAttribute>() is { } attribute ? new(type, attribute.Order, inspect) : null;

    /// <summary>Why a sink cannot hold an ordered build; null if it can.</summary>
    public static string? ObstacleOf(IProjectionWriter writer, bool isSpread) => writer switch
    {
        IAtomicWriter { IsAtomic: true } => null,
        not IOrderedWriter => "Its sink cannot store one position for all partitions.",
        IOrderedWriter { IsShared: false } when isSpread => "Its sink is local to one of several owners.",
        _ => null,
    };

    /// <summary>Whether a build gives what the projection relies on. Offsets rise by record too, even after leaving the order.</summary>
    public bool IsMetBy(ProjectionOrder view, bool hasLeft) =>
        WantsMerge ? !hasLeft && (IsGuessed || view == Wanted) : view != ProjectionOrder.ByCommand;

    /// <summary>The error for a book whose entries have no sequence numbers yet.</summary>
    public DaybookException LevelRefusal() => Refusal(
        $"The book is below level {BookLevels.V05}. Deploy without the edition and without new projections, run " +
        "'daybook upgrade finalize', and then turn the edition on. If the projection needs no order, set Order = " +
        "ProjectionOrder.ByPartition instead.");

    public DaybookException Refusal(string causeAndRemedy) =>
        new(ErrorCode.InvalidArgument, $"The projection '{Class}' cannot get its events in the order {Wanted}. {causeAndRemedy}");

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    private static bool HasFields(Type? type)
    {
        const BindingFlags All = BindingFlags.Instance | BindingFlags.Static | BindingFlags.Public | BindingFlags.NonPublic;
        return type is not null && (Array.Exists(type.GetFields(All), static field => !field.IsLiteral) || HasFields(type.BaseType));
    }
}
