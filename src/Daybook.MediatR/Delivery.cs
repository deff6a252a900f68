using System.Collections.Concurrent;
using System.Globalization;
using Daybook.Reactions;

namespace Daybook.MediatR;

/// <summary>
/// One delivery of an event to its notification handlers. A mediator finds it by its scope, or by the execution context if it belongs to a
/// singleton or to another scope.
/// </summary>
internal sealed class Delivery : IDisposable
{
    private static readonly ConcurrentDictionary<IServiceProvider, Delivery> s_running = new(ReferenceEqualityComparer.Instance);
    private static readonly AsyncLocal<IServiceProvider?> s_currentScope = new();

    private readonly Lock _lock = new();
    private readonly IServiceProvider _scope;
    private int _steps;

    private Delivery(ReactionContext context, IServiceProvider scope) => (Context, _scope) = (context, scope);

    internal ReactionContext Context { get; }

    /// <summary>The event's tenant, correlation and cause.</summary>
    internal CommandOptions? Options { get; } = CommandGateway.AmbientOptions;

    internal static Delivery Begin(ReactionContext context, IServiceProvider scope)
    {
        s_currentScope.Value = scope;
        return s_running[scope] = new Delivery(context, scope);
    }

    /// <summary>The delivery that a service works for; null outside of notification handlers.</summary>
    internal static Delivery? Of(IServiceProvider services) =>
        s_running.GetValueOrDefault(services) ?? (s_currentScope.Value is { } scope ? s_running.GetValueOrDefault(scope) : null);

    /// <summary>Sends a command with an id that follows from the delivery, so that a second delivery sends the same one.</summary>
    internal ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CancellationToken cancellationToken)
        where TCommand : notnull
    {
        lock (_lock) // handlers may send from several threads, and the context is not thread-safe
        {
            var step = string.Create(CultureInfo.InvariantCulture, $"{typeof(TCommand).Name} {++_steps}");
            return Context.SendAsync(command, step, cancellationToken: cancellationToken);
        }
    }

    public void Dispose() => s_running.TryRemove(_scope, out _);
}
