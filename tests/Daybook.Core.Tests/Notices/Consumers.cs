using System.Collections.Concurrent;
using System.Reflection;
using System.Reflection.Emit;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Core.Tests.Notices;

/// <summary>The base of the generated consumers, whose overrides call one of the <see cref="Ways"/>.</summary>
public abstract class Consumer
{
    private static readonly ConcurrentDictionary<Type, ConcurrentQueue<RecordedEvent>> s_handled = new();

    /// <summary>A property, because a method that looks something up by a type may be dispatching on events.</summary>
    private Type Class => GetType();

    public static ConcurrentQueue<RecordedEvent> HandledBy(Type consumer) => s_handled.GetOrAdd(consumer, _ => []);

    public static object? BodyIf(bool isSelected, ProjectedEvent e) => isSelected ? e.Body : null;

    protected abstract bool Selects(ProjectedEvent e);

    protected virtual bool Handles(ProjectedEvent e) => true;

    protected void Handle(ProjectedEvent e)
    {
        if (Handles(e))
            HandledBy(Class).Enqueue(e.Recorded);
    }
}

public sealed record Tally<TMarker>(int Events);

public abstract class DocumentConsumer<TMarker> : Consumer, IDocumentProjection<Tally<TMarker>>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => Selects(projected) ? ["all"] : [];

    public Tally<TMarker>? Apply(string key, Tally<TMarker>? document, ProjectedEvent projected)
    {
        Handle(projected);
        return new((document?.Events ?? 0) + 1);
    }
}

public abstract class ReactingConsumer : Consumer, IReaction
{
    public bool Concerns(ProjectedEvent projected) => Selects(projected);

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        Handle(new ProjectedEvent(context.Event, context.Recorded));
        return default;
    }
}

internal enum ConsumerKind
{
    Documents,
    PartitionedDocuments,
    Reaction,
    ScopedReaction,
    Outlet,
}

/// <summary>One combination, as a generated class.</summary>
/// <param name="Kind">The kind of consumer.</param>
/// <param name="Way">One of the <see cref="Ways"/>.</param>
/// <param name="Categories">What a projection declares.</param>
/// <param name="Types">The same.</param>
/// <param name="Receives">The types in its <see cref="ReceivesEngineEventsAttribute"/>; null without one.</param>
internal sealed record Combination(ConsumerKind Kind, Type Way, string[]? Categories, string[]? Types, Type[]? Receives)
{
    public bool IsProjection => Kind is ConsumerKind.Documents or ConsumerKind.PartitionedDocuments;

    public override string ToString() => $"{Kind} {Way.Name}{(Categories is null ? "" : " Categories")}{(Types is null ? "" : " Types")}" +
        (Receives is null ? "" : $" Receives({Receives.Length})");

    /// <returns>The class, and a function that adds it to a book.</returns>
    public (Type Class, Action<DaybookBuilder> Add) Generate(ModuleBuilder module, string name)
    {
        var marker = module.DefineType($"{name}_marker", TypeAttributes.Public).CreateType();
        var type = module.DefineType(name, TypeAttributes.Public | TypeAttributes.Sealed,
            IsProjection ? typeof(DocumentConsumer<>).MakeGenericType(marker) : typeof(ReactingConsumer));
        foreach (var method in Way.GetMethods(BindingFlags.Public | BindingFlags.Static))
            Define(type, method.Name, MethodAttributes.Family | MethodAttributes.Virtual, typeof(bool), method, then: null);
        var select = Kind != ConsumerKind.Outlet ? null : Define(type, "Select", MethodAttributes.Public, typeof(object),
            Way.GetMethod("Selects")!, typeof(Consumer).GetMethod(nameof(Consumer.BodyIf)));
        type.SetCustomAttribute(IsProjection
            ? Attribute<ProjectionAttribute>(name, ("Categories", Categories), ("Types", Types),
                ("Order", Kind == ConsumerKind.Documents ? ProjectionOrder.Automatic : ProjectionOrder.ByPartition))
            : Attribute<ReactionAttribute>(name, ("Start", ReactionStart.Beginning)));
        if (Receives is not null)
            (select is null ? type.SetCustomAttribute : (Action<CustomAttributeBuilder>)select.SetCustomAttribute)(
                Attribute<ReceivesEngineEventsAttribute>(Receives));
        var made = type.CreateType();
        return (made, builder => Add(builder, made, marker));
    }

    private static CustomAttributeBuilder Attribute<T>(object argument, params (string Name, object? Value)[] properties) => new(
        typeof(T).GetConstructors()[0], [argument], [.. properties.Select(each => typeof(T).GetProperty(each.Name)!)],
        [.. properties.Select(each => each.Value)]);

    private static MethodBuilder Define(
        TypeBuilder type, string name, MethodAttributes kind, Type returns, MethodInfo way, MethodInfo? then)
    {
        var method = type.DefineMethod(name, kind, returns, [typeof(ProjectedEvent)]);
        var code = method.GetILGenerator();
        foreach (var called in new[] { way, then }.OfType<MethodInfo>())
        {
            code.Emit(OpCodes.Ldarg_1);
            code.Emit(OpCodes.Call, called);
        }
        code.Emit(OpCodes.Ret);
        return method;
    }

    private void Add(DaybookBuilder builder, Type made, Type marker) => _ = Kind switch
    {
        ConsumerKind.Outlet => Outlet.Add(builder, made.Name, made, ReactionStart.Beginning, (id, _, _, _) => new NotingOutlet(
            id, made, made.GetMethod("Select")!.CreateDelegate<Func<ProjectedEvent, object?>>(Activator.CreateInstance(made)))),
        ConsumerKind.Reaction => Call(builder, nameof(builder.AddReaction), [made], ServiceLifetime.Singleton),
        ConsumerKind.ScopedReaction => Call(builder, nameof(builder.AddReaction), [made], ServiceLifetime.Scoped),
        _ => Call(builder, nameof(builder.AddProjection), [made, typeof(Tally<>).MakeGenericType(marker)]),
    };

    private static object? Call(DaybookBuilder builder, string name, Type[] types, params object[] arguments) => typeof(DaybookBuilder)
        .GetMethods().Single(each => each.Name == name && each.GetParameters().Length == arguments.Length)
        .MakeGenericMethod(types).Invoke(builder, arguments);

    private sealed class NotingOutlet(ProjectionId id, Type consumer, Func<ProjectedEvent, object?> select) : Outlet(select)
    {
        private readonly Func<ProjectedEvent, object?> _select = select;

        protected override ValueTask<(JournalOffset Offset, Guid Id)?> ClaimAsync(IEventFeed feed, CancellationToken cancellationToken) =>
            default;

        protected override ValueTask<(JournalOffset Offset, Guid Id)?> PublishAsync(
            ProjectionBatch batch, CancellationToken cancellationToken)
        {
            foreach (var projected in batch.Events.Where(each => MayPublish(each, id) && _select(each) is not null))
                Consumer.HandledBy(consumer).Enqueue(projected.Recorded);
            return default;
        }

        protected override CancellationToken LossIn(PartitionId partition) => default;

        protected override ValueTask ReleaseAsync(PartitionId partition, Epoch epoch) => default;
    }
}
