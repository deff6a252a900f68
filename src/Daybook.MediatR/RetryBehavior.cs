using System.Reflection;
using MediatR;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.MediatR;

/// <summary>
/// The outermost pipeline behavior of an <see cref="IIdentifiedCommand"/>. If the application's behaviors fail for the retry of an
/// accepted command, it calls the handler with only those that authorize, and the book answers from its record
/// (docs/design/command-ids.md#recorded-outcomes).
/// </summary>
[Authorizes(false)]
internal abstract class RetryBehavior<TCommand, TResponse>(IServiceProvider services) : IPipelineBehavior<TCommand, TResponse>
    where TCommand : IRequest<TResponse>
{
    // It has a cancellation token from MediatR 12.5 on.
    private static readonly MethodInfo s_next = typeof(RequestHandlerDelegate<TResponse>).GetMethod("Invoke")!;

    // Its parameters have another order from MediatR 11 on.
    private static readonly MethodInfo s_handle = typeof(IPipelineBehavior<TCommand, TResponse>).GetMethod(nameof(Handle))!;

    public Task<TResponse> Handle(TCommand request, CancellationToken cancellationToken, RequestHandlerDelegate<TResponse> next) =>
        Handle(request, next, cancellationToken);

    /// <summary>The signature from MediatR 11 on. It is virtual, so that the runtime binds it to the interface of those versions.</summary>
    public virtual async Task<TResponse> Handle(
        TCommand request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken)
    {
        var id = ((IIdentifiedCommand)request).CommandId;
        if (id.IsEmpty || IBookHost.Of(services.GetRequiredService<IDaybook>()) is not { } host)
            return await NextAsync(next, cancellationToken).ConfigureAwait(false);
        var book = services.GetRequiredService<CommandSender>().Book;
        var gateway = (await CommandGateway.OfAsync(host, cancellationToken).ConfigureAwait(false)).For(book);
        return await gateway.RunPipelineAsync(request, id, () => NextAsync(next, cancellationToken), BehaviorTypes(), ReasonOf,
            () => HandleAuthorizedAsync(request, cancellationToken), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The reason of a rejection; null for any other response.</summary>
    protected abstract string? ReasonOf(TResponse response);

    private IEnumerable<Type> BehaviorTypes()
    {
        foreach (var behavior in services.GetServices<IPipelineBehavior<TCommand, TResponse>>())
            yield return behavior.GetType();
    }

    private static Task<TResponse> NextAsync(RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken) =>
        (Task<TResponse>)s_next.Invoke(
            next, BindingFlags.DoNotWrapExceptions, null, s_next.GetParameters().Length == 0 ? [] : [cancellationToken], null)!;

    /// <summary>The behavior that failed may have kept authorization from running, or may be authorization itself.</summary>
    private Task<TResponse> HandleAuthorizedAsync(TCommand request, CancellationToken cancellationToken)
    {
        Func<Task<TResponse>> handle =
            () => services.GetRequiredService<IRequestHandler<TCommand, TResponse>>().Handle(request, cancellationToken);
        return services.GetServices<IPipelineBehavior<TCommand, TResponse>>()
            .Where(behavior => CommandGateway.Authorizes(behavior.GetType())).Reverse()
            .Aggregate(handle, (inner, behavior) => () => CallAsync(behavior, request, inner, cancellationToken))();
    }

    private static Task<TResponse> CallAsync(
        object behavior, TCommand request, Func<Task<TResponse>> inner, CancellationToken cancellationToken)
    {
        Delegate fitting = s_next.GetParameters().Length == 0 ? inner : new Func<CancellationToken, Task<TResponse>>(_ => inner());
        var next = Delegate.CreateDelegate(typeof(RequestHandlerDelegate<TResponse>), fitting, "Invoke");
        object[] arguments = s_handle.GetParameters()[1].ParameterType == typeof(CancellationToken)
            ? [request, cancellationToken, next]
            : [request, next, cancellationToken];
        return (Task<TResponse>)s_handle.Invoke(behavior, BindingFlags.DoNotWrapExceptions, null, arguments, null)!;
    }
}

/// <inheritdoc/>
internal sealed class DecisionRetryBehavior<TCommand>(IServiceProvider services) : RetryBehavior<TCommand, Decision>(services)
    where TCommand : IRequest<Decision>
{
    protected override string? ReasonOf(Decision response) => response?.Reason;
}

/// <inheritdoc/>
internal sealed class ResultRetryBehavior<TCommand, TResult>(IServiceProvider services)
    : RetryBehavior<TCommand, Decision<TResult>>(services)
    where TCommand : IRequest<Decision<TResult>>
    where TResult : notnull
{
    protected override string? ReasonOf(Decision<TResult> response) => response.Untyped?.Reason;
}
