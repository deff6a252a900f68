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
        foreach (var type in EventTypes.In(assembly))
            model.AddEvent(type);
        AddHandlers(model, HandlerFinder.In(assembly));
        Array.ForEach(HandlerFinder.QueriesIn(assembly.GetTypes().Where(EventTypes.IsVisible)), model.AddHandler);
        foreach (var preparation in Preparations.In(assembly))
            model.AddPreparation(preparation);
    }

    /// <summary>Adds the handlers of one class.</summary>
    public static void AddHandlers(this BookModelBuilder model, Type handlers)
    {
        var found = HandlerFinder.In(handlers);
        var queries = HandlerFinder.QueriesIn(StoredMembers.Hierarchy(handlers));
        Array.ForEach(queries, model.AddHandler);
        if (found.Certain.Length + found.Possible.Length + queries.Length == 0)
            model.Warnings.Add(HandlerFinder.NoneIn(handlers));
        AddHandlers(model, found);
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
        model.AddHandler(new HandlerCompiler(model.AddAggregate, model.Warnings.Add).Compile(code), code, code.Source.DeclaringType);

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
    private static void AddHandlers(BookModelBuilder model, FoundHandlers found)
    {
        foreach (var method in found.Certain)
            model.AddHandler(method);
        var handled = found.Certain.Select(method => method.GetParameters()[0].ParameterType).ToHashSet();
        foreach (var (method, refusal) in found.Possible)
        {
            if (method.GetParameters() is not [{ ParameterType: var command }, .. var others] || handled.Contains(command)
                || (others is [] && !HandlerReturn.AreEvents(method.ReturnType)))
                continue;
            if (HandlerFinder.ReturnsEvents(method) && model.Bindings.Any(other => other.CommandType == command && !other.ReturnsEvents))
                continue;
            if (refusal is null && HandlerFinder.ReturnsEvents(method))
                model.AddHandler(method);
            else if ((refusal ?? TryAddHandler(model, method, command)) is { } why)
                model.Warnings.LeaveOut(command, why);
        }
    }

    /// <returns>Why the method cannot be a handler; null when it was added.</returns>
    private static string? TryAddHandler(BookModelBuilder model, MethodInfo method, Type command)
    {
        try
        {
            model.AddHandler(method);
            return null;
        }
        catch (DaybookException e) when (!model.Commands.Contains(command)) // two usable handlers of one command stay an error
        {
            return e.Message;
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
