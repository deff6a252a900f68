namespace Daybook;

/// <summary>A command from the outbox that was rejected, or met a version conflict.</summary>
/// <typeparam name="TCommand">The command's type.</typeparam>
public sealed class OutboxRejection<TCommand>
{
    private readonly Lazy<IServiceProvider> _services;

    internal OutboxRejection(TCommand command, Outcome outcome, string reason, Lazy<IServiceProvider> services) =>
        (Command, Outcome, Reason, _services) = (command, outcome, reason, services);

    /// <summary>The command from the outbox that was rejected or had a version conflict.</summary>
    public TCommand Command { get; }

    /// <summary>
    /// The result of the rejected command, including the command's id. The id is the same on every retry, so you can use it as an
    /// idempotency key.
    /// </summary>
    public Outcome Outcome { get; }

    /// <summary>Why the command was rejected; the text <c>conflict</c> for a version conflict.</summary>
    public string Reason { get; }

    /// <summary>A scoped service provider, valid until the rejection callback completes.</summary>
    /// <exception cref="DaybookException">The book has no container.</exception>
    public IServiceProvider Services => _services.Value;
}
