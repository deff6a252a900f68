using System.Collections.Concurrent;
using Daybook.Reactions;

namespace Daybook.MediatR;

/// <summary>
/// One attempt to deliver an event to its notification handlers. A mediator finds it by its scope, or by the execution context if it
/// belongs to a singleton or to another scope.
/// </summary>
internal sealed class Delivery : IDisposable
{
    private static readonly ConcurrentDictionary<IServiceProvider, Delivery> s_running = new(ReferenceEqualityComparer.Instance);
    private static readonly AsyncLocal<IServiceProvider?> s_currentScope = new();

    private readonly Lock _lock = new();
    private readonly IServiceProvider _scope;
    private readonly RunningReaction _reaction;
    private readonly bool _numbersByHandler;
    private DeliveryProgress _progress;
    private string _handler = "";

    private Delivery(RunningReaction reaction, IServiceProvider scope, DeliveryProgress progress, bool numbersByHandler)
    {
        _reaction = reaction;
        _scope = scope;
        _progress = progress;
        _numbersByHandler = numbersByHandler;
    }

    internal ReactionContext Context => _reaction.Context;

    /// <summary>The event's tenant, correlation and cause.</summary>
    internal CommandOptions? Options { get; } = CommandGateway.AmbientOptions;

    /// <param name="reaction">The attempt.</param>
    /// <param name="scope">The scope of its handlers.</param>
    /// <param name="progress">What the handlers have sent that finished in earlier attempts.</param>
    /// <param name="numbersByHandler">False to number commands across the delivery, as 0.6.0 does.</param>
    internal static Delivery Begin(RunningReaction reaction, IServiceProvider scope, DeliveryProgress progress, bool numbersByHandler)
    {
        s_currentScope.Value = scope;
        return s_running[scope] = new Delivery(reaction, scope, progress, numbersByHandler);
    }

    /// <summary>The delivery that a service works for; null outside of notification handlers.</summary>
    internal static Delivery? Of(IServiceProvider services) =>
        s_running.GetValueOrDefault(services) ?? (s_currentScope.Value is { } scope ? s_running.GetValueOrDefault(scope) : null);

    /// <summary>Runs the next handler.</summary>
    /// <returns>The progress from which a retry can continue.</returns>
    internal async Task<DeliveryProgress> RunAsync(object handler, Func<Task> handle)
    {
        lock (_lock)
            _handler = handler.GetType().ToString();
        await handle().ConfigureAwait(false);
        lock (_lock)
            return _progress = _progress with { Handlers = _progress.Handlers + 1 };
    }

    /// <summary>Sends a command with an id that follows from the delivery, so that a second delivery sends the same one.</summary>
    internal async ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CancellationToken cancellationToken)
        where TCommand : notnull
    {
        var (step, other) = NextSteps(typeof(TCommand).Name);

        // An earlier owner may have begun the delivery with the other numbering.
        if (!_reaction.IsNew && await Context.Book.OutcomeOfAsync(Context.Id.ToCommandId(other), cancellationToken: cancellationToken)
            .ConfigureAwait(false) is not null)
            step = other;
        Task<Outcome> sending;
        lock (_lock) // handlers may send from several threads, and the context is not thread-safe
            sending = Context.SendAsync(command, step, cancellationToken: cancellationToken).AsTask();
        return await sending.ConfigureAwait(false);
    }

    public void Dispose() => s_running.TryRemove(_scope, out _);

    /// <summary>The name of a step in both numberings. Stored books depend on these names.</summary>
    private (string Step, string Other) NextSteps(string command)
    {
        lock (_lock)
        {
            var series = $"{_handler} {command}";
            _progress = _progress.WithCommand(series);
            var byHandler = FormattableString.Invariant($"{series} {_progress.Commands[series]}");
            var acrossDelivery = FormattableString.Invariant($"{command} {_progress.AllCommands}");
            return _numbersByHandler ? (byHandler, acrossDelivery) : (acrossDelivery, byHandler);
        }
    }
}
