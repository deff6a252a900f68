namespace Daybook.Core.Model;

/// <summary>One parameter of a handler beside its command, and the argument that is made for it.</summary>
internal abstract class ParameterSlot<TCommand>
{
    /// <summary>Whether the argument rests on more than the command and the states, so that the slot is made anew for each
    /// command.</summary>
    public virtual bool IsOfCommand => false;

    /// <summary>Whether it holds keys that the two namings may spell differently.</summary>
    public virtual bool HasTwoSpellings => false;

    /// <summary>The aggregates that the handler can look up with it; null for any other parameter.</summary>
    public virtual AggregateModel? LooksUp => null;

    /// <summary>Makes the argument of a parameter that <see cref="LooksUp"/> aggregates.</summary>
    public virtual object? Bind(AggregateLookup lookup) => null;

    /// <summary>Its aggregate, and a text that is equal for parameters that always have the same key; null if it names none.</summary>
    public virtual (AggregateModel Aggregate, string Source)? KeySource => null;

    /// <summary>Whether it names such aggregates by keys of this key's type.</summary>
    public virtual bool HasKeysLike(object key, AggregateModel aggregate) => false;

    /// <summary>Adds the aggregates that the command names for this parameter.</summary>
    /// <exception cref="DaybookException">A key names no aggregate; the message names the property.</exception>
    public abstract void Collect(TCommand command, List<Target> targets, KeyNaming naming);

    /// <summary>This slot for one command, which keeps what may change before the handler runs.</summary>
    /// <exception cref="DaybookException">Something cannot be read; the message names it.</exception>
    public virtual ParameterSlot<TCommand> For(TCommand command, CommandOptions options) => this;

    /// <summary>Makes the argument of the states of the aggregates it collected; they start at <paramref name="next"/>.</summary>
    public abstract object? Bind(TCommand command, ReadOnlySpan<StreamState> states, ref int next);
}
