using MediatR;

namespace Daybook.MediatR;

/// <summary>What <c>IMediator.Send</c> finds in the place of a handler: it sends the command to the book, where the handler
/// decides.</summary>
internal sealed class BookRequestHandler<TCommand>(CommandSender sender, BookCatalog catalog) : IRequestHandler<TCommand, Decision>
    where TCommand : IRequest<Decision>
{
    public async Task<Decision> Handle(TCommand request, CancellationToken cancellationToken)
    {
        var outcome = await sender.SendAsync(request, cancellationToken).ConfigureAwait(false);
        return await new RecordedDecisions(sender.Book, catalog).OfAsync(request, outcome, cancellationToken).ConfigureAwait(false);
    }
}

/// <summary>The same for a handler that returns a result.</summary>
internal sealed class BookRequestHandler<TCommand, TResult>(CommandSender sender, BookCatalog catalog)
    : IRequestHandler<TCommand, Decision<TResult>>
    where TCommand : IRequest<Decision<TResult>>
    where TResult : notnull
{
    public async Task<Decision<TResult>> Handle(TCommand request, CancellationToken cancellationToken)
    {
        var outcome = await sender.SendAsync(request, cancellationToken).ConfigureAwait(false);
        var decision = await new RecordedDecisions(sender.Book, catalog).OfAsync(request, outcome, cancellationToken).ConfigureAwait(false);
        return outcome is Outcome.Accepted accepted ? decision.Return((TResult)accepted.Result!) : (Rejection)decision;
    }
}
