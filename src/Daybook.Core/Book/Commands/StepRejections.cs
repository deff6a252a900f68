using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Reactions;

namespace Daybook;

/// <summary>A behavior's rejection leaves no record, so a redelivery could get another outcome for the same step. A reaction therefore
/// sees a rejection only once the book has recorded it.</summary>
internal sealed class StepRejections(BookClient client, RecordRejection record)
{
    /// <inheritdoc cref="ReactionContext.Settle"/>
    public async ValueTask<Outcome?> SettleAsync(RefusedStep step, TenantScope scope, CancellationToken cancellationToken)
    {
        if (client.Models.Now.Behaviors.Length == 0)
            return step.Outcome;
        var id = scope.Qualify(step.Id);
        if (await RequestOfAsync(step.Command, id, scope).ConfigureAwait(false) is not { } request)
            return step.IsExpected ? step.Outcome : null;
        var recorded = await client.OutcomeOfAsync(id, request.First.Stream, cancellationToken).ConfigureAwait(false)
            ?? await client.OutcomeOfAsync(id, null, cancellationToken).ConfigureAwait(false); // it may have had other content
        if (recorded is null && step is { IsExpected: true, Outcome: Outcome.Rejected rejected })
        {
            await record(request, scope.Qualify(step.Options), rejected.Reason, cancellationToken).ConfigureAwait(false);
            recorded = await client.OutcomeOfAsync(id, request.First.Stream, cancellationToken).ConfigureAwait(false);
        }
        return recorded is null ? null : recorded is Outcome.Accepted or Outcome.InDoubt ? scope.Local(recorded, step.Id) : step.Outcome;
    }

    /// <returns>Null for a command that names no aggregate, and so can never take effect.</returns>
    private async ValueTask<WriteRequest?> RequestOfAsync(object command, CommandId id, TenantScope scope)
    {
        try
        {
            var request = SentCommand.Of(client.Models.Now, command).Unprepared(id, scope);
            if (request.HasTwoSpellings)
                await new KeyedStreams(client.Models, client.Partitions).RespellAsync(request).ConfigureAwait(false);
            return request;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            return null;
        }
    }
}

/// <summary>Records a rejection under the id of a request, unless that has an outcome.</summary>
internal delegate ValueTask RecordRejection(WriteRequest request, CommandOptions options, string reason, CancellationToken token);
