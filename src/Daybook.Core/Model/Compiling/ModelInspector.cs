using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Finds handlers, states and events by reflection, and adds them to a model.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class ModelInspector
{
    /// <summary>Adds all event types, handlers and preparations of an assembly.</summary>
    public static void AddAssembly(this BookModelBuilder model, Assembly assembly)
    {
        var mistakes = new ModelMistakes();
        model.Unregistered.Scanned.Add(assembly);
        model.FoundEvents.UnionWith(EventTypes.In(assembly));
        foreach (var type in EventTypes.In(assembly))
            mistakes.Collect(() => model.AddEvent(type));
        AddHandlers(model, HandlerFinder.In(assembly, mistakes), mistakes);
        mistakes.Collect(() => Array.ForEach(HandlerFinder.QueriesIn(assembly.GetTypes().Where(EventTypes.IsVisible)), model.AddHandler));
        foreach (var preparation in Preparations.In(assembly))
            mistakes.Collect(() => model.AddPreparation(preparation));
        mistakes.ThrowIfAny();
    }

    /// <summary>Adds the handlers of one class.</summary>
    public static void AddHandlers(this BookModelBuilder model, Type handlers)
    {
        var mistakes = new ModelMistakes();
        var found = HandlerFinder.In(handlers, mistakes);
        var queries = HandlerFinder.QueriesIn(StoredMembers.Hierarchy(handlers));
        Array.ForEach(queries, model.AddHandler);
        if (found.Certain.Length + found.Possible.Length + queries.Length == 0)
            model.Mistakes.Add($"{HandlerFinder.NoneIn(handlers)} Add one, or do not register the class.");
        AddHandlers(model, found, mistakes);
        mistakes.ThrowIfAny();
    }

    /// <summary>Adds a handler; one that was added before changes nothing.</summary>
    public static void AddHandler(this BookModelBuilder model, MethodInfo method)
    {
        var code = HandlerCode.Of(method);
        if (!model.HasHandler(code.Command, code))
            model.AddHandler(code);
    }

    /// <summary>Adds a handler that was written in another form than a method.</summary>
    public static void AddHandler(this BookModelBuilder model, HandlerCode code) =>
        model.AddHandler(new HandlerCompiler(model.AddAggregate, model.Mistakes.Add).Compile(code), code, code.Source.DeclaringType);

    /// <summary>Adds an aggregate with the events that its state folds; one that was added before changes nothing.</summary>
    public static AggregateModel AddAggregate(this BookModelBuilder model, Type state)
    {
        if (model.AggregateOf(state) is { } known)
            return known;
        var aggregate = FoldCompiler.Compile(state);
        model.AddAggregate(aggregate);
        foreach (var type in aggregate.Parameters)
            AddEventsOf(model, type);
        return aggregate;
    }

    /// <summary>Adds the certain handlers, and the possible ones that can be used and whose commands have no certain handler.</summary>
    private static void AddHandlers(BookModelBuilder model, FoundHandlers found, ModelMistakes mistakes)
    {
        foreach (var method in found.Certain)
            mistakes.Collect(() => model.AddHandler(method));
        var handled = found.Certain.Select(method => method.GetParameters().FirstOrDefault()?.ParameterType).ToHashSet();
        foreach (var (method, refusal) in found.Possible)
        {
            if (method.GetParameters() is not [{ ParameterType: var command }, .. var others]
                || (others is [] && !HandlerReturn.AreEvents(method.ReturnType) && !HandlerFinder.Decides(method)))
                continue;
            var returnsEvents = HandlerFinder.ReturnsEvents(method);
            if (handled.Contains(command)
                || (returnsEvents && model.Bindings.Any(each => each.CommandType == command && !each.ReturnsEvents)))
            {
                if (refusal is null && (returnsEvents || HandlerIntent.IsDeclared(method)))
                    model.Skipped.AddOverruled(method, command);
            }
            else if (refusal is not null)
            {
                model.Skipped.AddUnusable(method, command, refusal);
            }
            else
            {
                mistakes.Collect(() => AddPossible(model, method, command, isCertain: returnsEvents));
            }
        }
    }

    private static void AddPossible(BookModelBuilder model, MethodInfo method, Type command, bool isCertain)
    {
        try
        {
            model.AddHandler(method);
        }
        catch (DaybookException e) when (!isCertain && !model.Commands.Contains(command)) // two usable handlers stay an error
        {
            model.Skipped.AddUnusable(method, command, e.Message);
        }
    }

    /// <summary>Adds the event type that a method takes, and those that derive from it.</summary>
    private static void AddEventsOf(BookModelBuilder model, Type parameter)
    {
        if (EventTypes.IsEvent(parameter))
            model.AddEvent(parameter);
        foreach (var derived in EventTypes.DerivedFrom(parameter))
            model.AddEvent(derived);
    }
}
