using Daybook.Scheduling;

namespace Daybook.MediatR;

/// <summary>Sends a command. One that is sent in response to an event gets that event's tenant, correlation and cause.</summary>
/// <param name="book">The book.</param>
/// <param name="catalog">Its commands.</param>
/// <param name="scheduler">Makes new command ids.</param>
/// <param name="services">The scope of the mediator, or the root provider.</param>
internal sealed class CommandSender(IDaybook book, BookCatalog catalog, Scheduler scheduler, IServiceProvider services)
{
    /// <summary>The book, or the scope of the tenant whose event or request is being handled.</summary>
    internal IDaybook Book => CommandGateway.InScope(book, Options);

    private CommandOptions? Options => Delivery.Of(services)?.Options ?? CommandGateway.AmbientOptions;

    internal ValueTask<Outcome> SendAsync<TCommand>(TCommand command, CancellationToken cancellationToken)
        where TCommand : notnull
    {
        var scoped = Book;
        if (command is IIdentifiedCommand identified)
            return scoped.SendAsync(command, identified.CommandId, Options, cancellationToken);
        if (Delivery.Of(services) is { } delivery)
            return delivery.SendAsync(command, cancellationToken);
        if (CommandGateway.Reaction is not { } reaction)
            return scoped.SendAsync(command, new CommandId(scheduler.NewId()), Options, cancellationToken);
        var first = catalog.TargetsOf(command).FirstOrDefault().Stream;
        return ReactionSteps.SendAsync(reaction.Context, command, first, reaction.IsIn(book) ? null : scoped, cancellationToken);
    }
}
