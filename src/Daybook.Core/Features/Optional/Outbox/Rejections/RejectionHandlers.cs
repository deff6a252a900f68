using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Diagnostics;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>The application's handlers of rejections, in the order of their registration.</summary>
internal sealed partial class RejectionHandlers(Func<IServiceProvider> container)
{
    private readonly List<(Type Command, string[] Reasons, Handler Run)> _all = [];

    private delegate ValueTask<bool> Handler(object command, Outcome outcome, Lazy<IServiceProvider> services, CancellationToken token);

    public static RejectionHandlers Of(DaybookBuilder builder) => builder.Settings.Find<RejectionHandlers>()
        ?? builder.Settings.Add(new RejectionHandlers(builder.Setup.Deferred.Add(services => services)));

    public void Add<TCommand>(string[] reasons, Func<OutboxRejection<TCommand>, CancellationToken, ValueTask<bool>> handler) =>
        _all.Add((typeof(TCommand), reasons, (command, outcome, services, token) =>
            handler(new((TCommand)command, outcome, FailedTimers.ReasonOf(outcome), services), token)));

    public bool Concern(BookModel model, OutboxEntry entry, string reason) => Matching(model, entry, reason).Any();

    /// <returns>False if the command needs a dead letter.</returns>
    public async ValueTask<bool> HandleAsync(Book book, OutboxEntry entry, Outcome outcome, CancellationToken cancellationToken)
    {
        AsyncServiceScope? scope = null;
        var services = new Lazy<IServiceProvider>(() => (scope = container().CreateAsyncScope()).Value.ServiceProvider);
        try
        {
            var request = await OutboxBodies.RequestOfAsync(book.Client, book.Model, entry, cancellationToken).ConfigureAwait(false);
            using var tenant = book.Client.Models.Ambient.Enter(entry.Scope());
            outcome = entry.Scope().Local(outcome, outcome.CommandId);
            foreach (var handler in Matching(book.Model, entry, FailedTimers.ReasonOf(outcome)))
            {
                if (await BookTelemetry.Outbox("handle rejection", entry.Id, entry.TraceParent, cancellationToken)
                    .RunAsync(_ => handler(request.Command!, outcome, services, cancellationToken)).ConfigureAwait(false))
                    return true;
            }
        }
        catch (Exception e) when (!TransientErrors.Is(e))
        {
            var error = await new OutboxSender(book.Client).WithoutPersonalDataAsync(entry, e, cancellationToken).ConfigureAwait(false);
            LogFailed(book.Features.Jobs.Logger, entry.Id, error);
        }
        finally
        {
            if (scope is { } opened)
                await opened.DisposeAsync().ConfigureAwait(false);
        }
        return false;
    }

    private IEnumerable<Handler> Matching(BookModel model, OutboxEntry entry, string reason) =>
        from each in _all
        where each.Reasons.Length == 0 || each.Reasons.Contains(reason)
        where model.Names.Find(entry.Type).CommandType.IsAssignableTo(each.Command)
        select each.Run;

    [LoggerMessage(1842, LogLevel.Error, "The handler for the rejection of the outbox command {Id} failed: {Error}")]
    private static partial void LogFailed(ILogger logger, Guid id, string error);
}
