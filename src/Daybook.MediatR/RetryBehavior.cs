using System.Reflection;
using MediatR;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.MediatR;

/// <summary>
/// The outermost pipeline behavior of an <see cref="IIdentifiedCommand"/>. If the application's behaviors fail for the retry of an
/// accepted command, it calls the handler without them, and the book answers from its record (decision 56).
/// </summary>
internal abstract class RetryBehavior<TCommand, TResponse>(IServiceProvider services) : IPipelineBehavior<TCommand, TResponse>
    where TCommand : IRequest<TResponse>
{
    // It has a cancellation token from MediatR 12.5 on.
    private static readonly MethodInfo s_next = typeof(RequestHandlerDelegate<TResponse>).GetMethod("Invoke")!;

    public Task<TResponse> Handle(TCommand request, CancellationToken cancellationToken, RequestHandlerDelegate<TResponse> next) =>
        Handle(request, next, cancellationToken);

    /// <summary>The signature from MediatR 11 on. It is virtual, so that the runtime binds it to the interface of those versions.</summary>
    public virtual async Task<TResponse> Handle(
        TCommand request, RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken)
    {
        var id = ((IIdentifiedCommand)request).CommandId;
        if (id.IsEmpty || services.GetService<IDaybook>() is not IConnectedBook book)
            return await NextAsync(next, cancellationToken).ConfigureAwait(false);
        // Asked first, since afterwards a first attempt whose behavior failed late would look like a retry.
        var client = await book.ConnectedAsync(cancellationToken).ConfigureAwait(false);
        var recorded = await client.Recorded.OfAsync(
            BookClient.Found(client.Models.Now, request), id, CommandOptions.None, checksSender: false, cancellationToken)
            .ConfigureAwait(false);
        try
        {
            var response = await NextAsync(next, cancellationToken).ConfigureAwait(false);
            if (recorded is not Outcome.Accepted || ReasonOf(response) is not { } reason || AccessDenial.Is(reason))
                return response;
        }
        catch (Exception e) when (recorded is Outcome.Accepted && RecordedOutcomes.MayOverrule(e, cancellationToken))
        {
            CommandPassage.LogOverruled(client.Models.Objects.Logger, e, typeof(TCommand).Name, id);
        }
        return await services.GetRequiredService<IRequestHandler<TCommand, TResponse>>().Handle(request, cancellationToken)
            .ConfigureAwait(false);
    }

    /// <summary>The reason of a rejection; null for any other response.</summary>
    protected abstract string? ReasonOf(TResponse response);

    private static Task<TResponse> NextAsync(RequestHandlerDelegate<TResponse> next, CancellationToken cancellationToken) =>
        (Task<TResponse>)s_next.Invoke(
            next, BindingFlags.DoNotWrapExceptions, null, s_next.GetParameters().Length == 0 ? [] : [cancellationToken], null)!;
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
