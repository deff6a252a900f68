namespace Daybook;

/// <summary>
/// A decision that also returns a value to the sender, in <see cref="Outcome.Accepted.Result"/>. Create one with
/// <see cref="Decision.Return"/>, or return a <see cref="Rejection"/>.
/// </summary>
/// <typeparam name="TResult">The type of the result.</typeparam>
/// <example>
/// <code>
/// public static Decision&lt;decimal> Handle(Deposit c, Account account) =>
///     Decision.Emit(new Deposited(c.Amount)).Return(account.Balance + c.Amount);
/// </code>
/// </example>
public readonly record struct Decision<TResult>
    where TResult : notnull
{
    internal Decision(Decision untyped, TResult? result) => (Untyped, Result) = (untyped, result);

    /// <summary>The events or the rejection, without the result.</summary>
    public Decision Untyped { get; }

    /// <summary>The result, or the type's default value if the command is rejected.</summary>
    public TResult? Result { get; }

    /// <summary>Both together, as the engine records them; null where a handler returned <c>default</c>.</summary>
    internal Decision? Whole => Untyped is null or { IsRejected: true } ? Untyped : new Answering(Untyped, Result!);

    /// <summary>Converts a rejection to a decision that has no result.</summary>
    public static implicit operator Decision<TResult>(Rejection rejection) => new(rejection, default);

    private sealed class Answering(Decision events, object result) : Decision(events)
    {
        internal override object? Result => result;
    }
}
