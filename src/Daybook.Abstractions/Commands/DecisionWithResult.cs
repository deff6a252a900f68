namespace Daybook;

/// <summary>
/// The return value of a command handler that also gives the sender a result, such as a new balance. Create one with
/// <c>Decision.Emit(e).Return(value)</c>, or reject the command with <c>Decision.Reject</c>.
/// </summary>
/// <remarks>The sender finds the value in <see cref="Outcome.Accepted.Result"/>.</remarks>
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

    /// <summary>This decision as a plain <see cref="Decision"/>: its events or its rejection, without the value for the sender.</summary>
    public Decision Untyped { get; }

    /// <summary>The value to return to the command's sender, or the type's default value if the command is rejected.</summary>
    public TResult? Result { get; }

    /// <summary>Both together, as the engine records them; null where a handler returned <c>default</c>.</summary>
    internal Decision? Whole => Untyped is null or { IsRejected: true } ? Untyped : new Answering(Untyped, Result!);

    /// <summary>Lets a handler whose return type is <c>Decision&lt;TResult&gt;</c> return <c>Decision.Reject(...)</c>.</summary>
    public static implicit operator Decision<TResult>(Rejection rejection) => new(rejection, default);

    private sealed class Answering(Decision events, object result) : Decision(events)
    {
        internal override object? Result => result;
    }
}
