namespace Daybook;

/// <summary>A command from the outbox that was rejected, or met a version conflict.</summary>
/// <typeparam name="TCommand">The command's type.</typeparam>
public sealed class OutboxRejection<TCommand>
{
    private readonly Lazy<IServiceProvider> _services;

    internal OutboxRejection(TCommand command, Outcome outcome, string reason, Lazy<IServiceProvider> services) =>
        (Command, Outcome, Reason, _services) = (command, outcome, reason, services);

    /// <summary>The command.</summary>
    public TCommand Command { get; }

    /// <summary>The command's outcome. Its id is the same on every retry, so you can use it as an idempotency key.</summary>
    public Outcome Outcome { get; }

    /// <summary>The reason of the rejection, or <c>conflict</c>.</summary>
    public string Reason { get; }

    /// <summary>A scope of the host's container, which lasts for this call.</summary>
    /// <exception cref="DaybookException">The book has no container.</exception>
    public IServiceProvider Services => _services.Value;
}
