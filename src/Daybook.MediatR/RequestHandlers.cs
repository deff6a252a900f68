using System.Linq.Expressions;
using System.Reflection;
using MediatR;

namespace Daybook.MediatR;

/// <summary>Makes a handler of the book from a class that implements <see cref="IRequestHandler{TRequest, TResponse}"/>.</summary>
internal static class RequestHandlers
{
    private static readonly MethodInfo s_decided = typeof(RequestHandlers).GetMethod(nameof(Decided),
        BindingFlags.NonPublic | BindingFlags.Static)!;

    /// <summary>A new object decides each command. Its constructor takes the states, so it can do no more than a static handler.</summary>
    /// <param name="book">The book to register it with.</param>
    /// <param name="handler">The class.</param>
    /// <param name="service">The interface, with the type of the command.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it has several constructors.</exception>
    internal static void Add(DaybookBuilder book, Type handler, Type service)
    {
        if (handler.GetConstructors() is not [var constructor])
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The handler {handler.Name} cannot be used: it needs one public constructor, which takes the states.");
        var handle = service.GetMethod(nameof(IRequestHandler<,>.Handle))!;
        var decided = s_decided.MakeGenericMethod(service.GetGenericArguments()[1]);
        book.Setup.AddHandler(constructor, service.GetGenericArguments()[0], (command, states) => Expression.Call(decided, Expression.Call(
            Expression.Convert(Expression.New(constructor, states), service), handle, command,
            Expression.Default(typeof(CancellationToken)))));
    }

    private static TDecision Decided<TDecision>(Task<TDecision> decision) => decision.IsCompleted ? decision.GetAwaiter().GetResult()
        : throw new InvalidOperationException(
        "it did not complete synchronously, but a decision may use only the command and states. Do asynchronous work in an " +
        "IPipelineBehavior or an IPrepare<TCommand, TResult>");
}
