using System.ComponentModel;
using System.Diagnostics.CodeAnalysis;
using Daybook.Core.Model;
using Daybook.Core.Serialization;

namespace Daybook.Generated;

/// <summary>Registers a handler's parameters, in declaration order. For generated code.</summary>
/// <typeparam name="TCommand">The command type.</typeparam>
[EditorBrowsable(EditorBrowsableState.Never)]
public sealed class HandlerRegistration<TCommand>
    where TCommand : notnull
{
    private readonly BookModelBuilder _model;
    private readonly JsonEventSerializer _json;
    private readonly List<ParameterSlot<TCommand>?> _slots = [];
    private readonly List<AggregateModel> _aggregates = [];
    private ResultForm? _result;
    private bool _isQuery;
    private bool _returnsEvents;

    internal HandlerRegistration(BookModelBuilder model, JsonEventSerializer json) => (_model, _json) = (model, json);

    internal Type? Declarer { get; private set; }

    /// <summary>Names the handler's class, whose <c>Validate</c> and <c>Before</c> methods run first.</summary>
    public HandlerRegistration<TCommand> DeclaredIn([DynamicallyAccessedMembers(DynamicallyAccessedMemberTypes.PublicMethods)] Type type)
    {
        ArgumentNullException.ThrowIfNull(type);
        Declarer = type;
        return this;
    }

    /// <summary>Adds a parameter that receives an aggregate's state, or a dictionary of states.</summary>
    /// <param name="key">Reads the aggregate's key from the command.</param>
    /// <param name="isRequired">Whether the command is rejected if the aggregate does not exist.</param>
    public HandlerRegistration<TCommand> State<TState>(ModelKey<TCommand> key, bool isRequired)
        where TState : class
    {
        ArgumentNullException.ThrowIfNull(key);
        _aggregates.Add(_model.AggregateOf(typeof(TState))!);
        _slots.Add(key.SlotFor(_aggregates[^1], isRequired));
        return this;
    }

    /// <summary>Adds a parameter that receives a state with a <see cref="FixedKeyAttribute"/>.</summary>
    /// <param name="key">The key.</param>
    /// <param name="isRequired">Whether commands are rejected while the aggregate does not exist.</param>
    public HandlerRegistration<TCommand> FixedState<TState>(string key, bool isRequired)
        where TState : class
    {
        _aggregates.Add(_model.AggregateOf(typeof(TState))!);
        _slots.Add(new FixedSlot<TCommand>(key, _aggregates[^1], isRequired, _slots));
        return this;
    }

    /// <summary>Adds a parameter that receives the <see cref="CommandContext"/>.</summary>
    public HandlerRegistration<TCommand> Context()
    {
        _slots.Add(null);
        return this;
    }

    /// <summary>Adds a parameter that receives the result of an <see cref="IPrepare{TCommand, TResult}"/>.</summary>
    public HandlerRegistration<TCommand> Prepared<TResult>()
        where TResult : class
    {
        _slots.Add(new PreparedSlot<TCommand, TResult>(_json));
        return this;
    }

    /// <summary>Declares that the handler returns a <see cref="Decision{TResult}"/>.</summary>
    /// <param name="isIdentity">Whether the result is immutable, and is unchanged by a JSON round trip.</param>
    public HandlerRegistration<TCommand> Returns<TResult>(bool isIdentity)
    {
        _model.Types.Add(typeof(TResult), isIdentity);
        _result = new ResultForm(typeof(TResult));
        return this;
    }

    /// <summary>Adds an <see cref="IAggregates{TState}"/> parameter.</summary>
    public HandlerRegistration<TCommand> Lookup<TState>() where TState : class
    {
        _aggregates.Add(_model.AggregateOf(typeof(TState))!);
        _slots.Add(new LookupSlot<TCommand, TState>(_aggregates[^1]));
        return this;
    }

    /// <summary>Declares that the method is a query.</summary>
    public HandlerRegistration<TCommand> AsQuery()
    {
        _isQuery = true;
        return this;
    }

    /// <summary>Declares that the method returns its events directly.</summary>
    public HandlerRegistration<TCommand> ReturnsEvents()
    {
        _returnsEvents = true;
        return this;
    }

    internal CommandBinding<TCommand> Bind(Func<TCommand, object?[], CommandContext, Decision?> decide) =>
        new(_slots, _aggregates, decide, new()) { Result = _result, IsQuery = _isQuery, ReturnsEvents = _returnsEvents };
}
