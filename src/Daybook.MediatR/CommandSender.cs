using Daybook.Scheduling;

namespace Daybook.MediatR;

/// <summary>Sends a command. One that is sent in response to an event gets that event's tenant, correlation and cause.</summary>
/// <param name="book">The book.</param>
/// <param name="scheduler">Makes new command ids.</param>
/// <param name="services">The scope of the mediator, or the root provider.</param>
internal sealed class CommandSender(IDaybook book, Scheduler scheduler, IServiceProvider services)
{
    /// <summary>The book, or the scope of the tenant whose event or request is being handled.</summary>
    internal IDaybook Book => CommandGateway.InScope(book, Options);

    private CommandOptions? Options => Delivery.Of(services)?.Options ?? CommandGateway.AmbientOptions;

    internal ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CancellationToken cancellationToken)
        where TCommand : notnull
    {
        var (scoped, delivery) = (Book, Delivery.Of(services));
        if (delivery is not null && command is not IIdentifiedCommand)
            return delivery.SendAsync(command, cancellationToken);
        var id = command is IIdentifiedCommand identified ? identified.CommandId : new CommandId(scheduler.NewId());
        return scoped.SendAsync(command, id, Options, cancellationToken);
    }
}
