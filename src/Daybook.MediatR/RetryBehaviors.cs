using Daybook.Core.Model;
using MediatR;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.MediatR;

/// <summary>Registers <see cref="RetryBehavior{TCommand, TResponse}"/>.</summary>
internal static class RetryBehaviors
{
    /// <summary>Puts it around all other behaviors of a command, if the command has an id.</summary>
    public static void Add(IServiceCollection services, Type[] commandAndDecision)
    {
        var command = commandAndDecision[0];
        if (!command.IsAssignableTo(typeof(IIdentifiedCommand)))
            return;
        var behavior = HandlerFinder.ResultOf(commandAndDecision[1]) is { } result
            ? typeof(ResultRetryBehavior<,>).MakeGenericType(command, result)
            : typeof(DecisionRetryBehavior<>).MakeGenericType(command);
        services.Insert(0, ServiceDescriptor.Transient(typeof(IPipelineBehavior<,>).MakeGenericType(commandAndDecision), behavior));
    }
}
