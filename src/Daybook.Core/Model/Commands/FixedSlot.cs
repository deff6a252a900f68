namespace Daybook.Core.Model;

/// <summary>A parameter that takes the state of the same aggregate for every command (<see cref="FixedKeyAttribute"/>).</summary>
internal sealed class FixedSlot<TCommand> : ParameterSlot<TCommand>
{
    private readonly Target _target;

    /// <param name="key">The text of the key.</param>
    /// <param name="model">The aggregate.</param>
    /// <param name="required">Whether commands are rejected while the aggregate does not exist.</param>
    /// <param name="earlier">The slots of the handler's earlier parameters.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the key is invalid, or was given before.</exception>
    public FixedSlot(string key, AggregateModel model, bool required, IEnumerable<ParameterSlot<TCommand>?> earlier)
    {
        try
        {
            _target = new Target(StreamId.For(model.Category, key), model, required);
        }
        catch (DaybookException e)
        {
            throw Wrong($"has an invalid [FixedKey]. {e.Message}");
        }
        if (earlier.OfType<FixedSlot<TCommand>>().Any(other => other._target.Stream == _target.Stream))
            throw Wrong($"names '{_target.Stream}' with [FixedKey] twice. Remove one of the parameters.");
        model.KeyUses.Add(() => new($"{typeof(TCommand).Name} [FixedKey]", KeyForm.OfConstant(key)));
    }

    public override (AggregateModel Aggregate, string Source)? KeySource => (_target.Model, $"'{_target.Key}'");

    /// <summary>A fixed key is declared as text, so it can stand for any plain value, and for the aggregate's typed ids.</summary>
    public override bool HasKeysLike(object key, AggregateModel aggregate) => aggregate == _target.Model
        && (!KeyTypes.IsTypedId(key) || aggregate.KeyTypes.Exists(types => KeyTypes.Match(types, key)));

    public override void Collect(TCommand command, List<Target> targets, KeyNaming naming)
    {
        _target.Model.RequireCurrentKeys();
        if (_target.Model.NestedCategories.Length > 0)
            _ = _target.Model.StreamOf(_target.Stream.KeyAfter(_target.Model.Category)!);
        targets.Add(_target);
    }

    public override object? Bind(TCommand command, ReadOnlySpan<StreamState> states, ref int next) =>
        HandlerCopies.Open(_target.Model, states[next++].State);

    private static DaybookException Wrong(string what) =>
        new(ErrorCode.InvalidArgument, $"The handler of '{typeof(TCommand).Name}' {what}");
}
