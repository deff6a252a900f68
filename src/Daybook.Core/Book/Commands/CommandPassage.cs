using System.Runtime.ExceptionServices;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>One attempt of a command to pass the behaviors and its preparation. Where one of them fails, the outcome of an earlier
/// attempt takes precedence (docs/design/command-ids.md#recorded-outcomes).</summary>
/// <param name="pipeline">Sends it.</param>
/// <param name="model">The model whose behaviors it passes.</param>
/// <param name="command">The command, with its handler in that model.</param>
/// <param name="find">Finds it in a later model.</param>
/// <param name="id">Its id.</param>
/// <param name="cancellationToken">That of its sender.</param>
internal sealed partial class CommandPassage(
    CommandPipeline pipeline, BookModel model, SentCommand command, Func<BookModel, SentCommand> find, CommandId id,
    CancellationToken cancellationToken)
{
    private CommandId _id = id;
    private IInjectedObjects _objects = pipeline.Models.Objects;
    private int _reached;

    /// <summary>The rejection or exception of the first behavior that was skipped. Those after it still run, and may deny access.</summary>
    private object? _skipped;

    /// <summary>The options as the last behavior has passed them on.</summary>
    private CommandOptions? _final;

    /// <summary>Whether the pipeline has found that an earlier attempt was accepted, and no behavior has denied access since.</summary>
    private bool _wasAccepted;

    /// <summary>Behaviors and the preparation run in the command's scope, whoever sends it.</summary>
    public ValueTask<Outcome> RunAsync(CommandOptions options) =>
        TenantScope.Of(options) is var scope && scope.IsNone && !AmbientTenant.IsAnyEntered && !pipeline.Models.Ambient.IsRequired
            ? BeginAsync(options)
            : RunAsync(scope, options);

    private async ValueTask<Outcome> RunAsync(TenantScope scope, CommandOptions options)
    {
        using var entered = pipeline.Models.Ambient.Enter(scope);
        return await BeginAsync(options).ConfigureAwait(false);
    }

    private ValueTask<Outcome> BeginAsync(CommandOptions options) =>
        model.HasScopedClasses ? RunInServiceScopeAsync(options) : ChooseIdAsync(options);

    private async ValueTask<Outcome> RunInServiceScopeAsync(CommandOptions options)
    {
        var scope = pipeline.Models.Objects.BeginCommand();
        await using var ending = scope.ConfigureAwait(false);
        _objects = scope;
        return await ChooseIdAsync(options).ConfigureAwait(false);
    }

    private ValueTask<Outcome> ChooseIdAsync(CommandOptions options) =>
        FormerIds.Of(_id) is { } former ? RunUnderEitherIdAsync(former, options) : PassAsync(0, options);

    private async ValueTask<Outcome> RunUnderEitherIdAsync(FormerId former, CommandOptions options)
    {
        if (await pipeline.Recorded.HasUsedAsync(command, former, options, cancellationToken).ConfigureAwait(false))
            _id = former.Id;
        return await PassAsync(0, options).ConfigureAwait(false);
    }

    private ValueTask<Outcome> PassAsync(int step, CommandOptions options)
    {
        _reached = step;
        if (step < model.Behaviors.Length)
            return BehaveAsync(step, options);
        _final = options;
        return _skipped is null ? DecideAsync(options) : AnswerFromRecordAsync(options);
    }

    private async ValueTask<Outcome> BehaveAsync(int step, CommandOptions options)
    {
        Outcome outcome;
        try
        {
            outcome = await _objects.UseAsync(model.Behaviors[step], behavior => ((ICommandBehavior)behavior).HandleAsync(
                command.Command, _id, options, changed => PassAsync(step + 1, InSameScope(changed, options)), cancellationToken))
                .ConfigureAwait(false);
        }
        catch (Exception e)
        {
            NotePersonalData(e);
            if (await OverruleAsync(step, options, e).ConfigureAwait(false) is { } recorded)
                return Logged(recorded, e);
            throw;
        }
        if (outcome is not (Outcome.Rejected or Outcome.Conflict) || (_reached > step && !_wasAccepted))
            return outcome;
        return await OverruleAsync(step, options, outcome).ConfigureAwait(false) ?? outcome;
    }

    /// <summary>A behavior that replaces the headers or the tenant must not move the command into another scope, or change how
    /// its retries are recognized.</summary>
    private static CommandOptions InSameScope(CommandOptions? changed, CommandOptions options)
    {
        var scoped = TenantScope.Of(options).Qualify(changed ?? CommandOptions.None);
        return (scoped.RequestHash, scoped.Receipt, scoped.IsRebuilt) == (options.RequestHash, options.Receipt, options.IsRebuilt)
            ? scoped
            : scoped with { RequestHash = options.RequestHash, Receipt = options.Receipt, IsRebuilt = options.IsRebuilt };
    }

    /// <summary>What replaces the failure of a behavior; null when the failure stands.</summary>
    private ValueTask<Outcome?> OverruleAsync(int step, CommandOptions options, object failure)
    {
        var (behavior, cause) = (new BehaviorRole(model.Behaviors[step].Type), (failure as Outcome.Rejected)?.Reason ?? failure);
        var isAllowed = !RecordedOutcomes.IsCancellation(failure, cancellationToken) && !AccessDenial.Is(cause, behavior);
        return ReplacementAsync(step, options, failure, isAllowed);
    }

    private async ValueTask<Outcome?> ReplacementAsync(int step, CommandOptions options, object failure, bool isAllowed)
    {
        if (_reached > step)
        {
            var accepted = isAllowed && _wasAccepted ? await OfSameSenderAsync(_final!).ConfigureAwait(false) : null;
            _wasAccepted = accepted is not null;
            return accepted;
        }
        var recorded = isAllowed
            ? await pipeline.Recorded.OfAsync(command, _id, options, checksSender: true, cancellationToken).ConfigureAwait(false)
            : null;
        if (recorded is null or Outcome.InDoubt)
            return recorded;
        _skipped ??= failure;
        return await PassAsync(step + 1, options).ConfigureAwait(false);
    }

    /// <summary>If a recorded header is missing now, the skipped behavior may be the one that identifies the sender. Its failure then
    /// stands.</summary>
    private async ValueTask<Outcome> AnswerFromRecordAsync(CommandOptions options)
    {
        if (await OfSameSenderAsync(options).ConfigureAwait(false) is { } recorded)
            return Recorded(recorded);
        if (_skipped is Exception failure)
            ExceptionDispatchInfo.Throw(failure);
        return (Outcome)_skipped!;
    }

    /// <summary>Has the command prepared and decided. If it fails and the model has changed, its handler may have met events of its
    /// successor. Then it is sent again, and the behaviors do not see that.</summary>
    private ValueTask<Outcome> DecideAsync(CommandOptions options) => pipeline.Models.UseAsync(async now =>
    {
        var (current, isSent) = (now == model ? command : find(now), false);
        try
        {
            if (current.Foreign is { } body && pipeline.Models.Members is { } guard)
                await guard.RequireKeptAsync(body, isForwarded: false, cancellationToken).ConfigureAwait(false);
            var prepared = await current.PrepareAsync(_objects, _id, RequestCheck.Command(_id, options), cancellationToken)
                .ConfigureAwait(false);
            cancellationToken.ThrowIfCancellationRequested();
            var sender = IdSenders.Of(_id, prepared);
            var request = current.Request(_id, sender != 0 && pipeline.RecordsSenders ? prepared with { Sender = sender } : prepared);
            isSent = true;
            try
            {
                return await SendAsync(current, request).ConfigureAwait(false);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused && sender != 0)
            {
                // The first attempt may have the other form: it was recorded at another level, or did not come from a request.
                var other = prepared with { Sender = request.Options.Sender == 0 ? sender : 0 };
                return await SendAsync(current, current.Request(_id, other)).ConfigureAwait(false);
            }
        }
        catch (Exception e) when (!isSent || IsInvalid(e))
        {
            NotePersonalData(e);
            if ((isSent || RecordedOutcomes.MayOverrule(e, cancellationToken))
                && await pipeline.Recorded.OfAsync(current, _id, options, checksSender: false, cancellationToken).ConfigureAwait(false)
                    is { } recorded)
                return Logged(Recorded(recorded), e);
            throw;
        }
    });

    private async ValueTask<Outcome> SendAsync(SentCommand current, WriteRequest request)
    {
        var outcome = current.Open(await pipeline.SendAsync(request, cancellationToken).ConfigureAwait(false));
        return request.IsRetry ? Recorded(outcome) : outcome;
    }

    /// <summary>The sender gets the exception of a behavior or preparation as it is, but logs do not.</summary>
    private void NotePersonalData(Exception failure)
    {
        if (model.Codec.Transforms && failure is not DaybookException { IsTransient: true })
            MaskedErrors.Note(failure, model.Codec.Transform.MaskOf(command.Command));
    }

    private ValueTask<Outcome?> OfSameSenderAsync(CommandOptions options) =>
        pipeline.Recorded.OfAsync(command, _id, options, checksSender: true, cancellationToken, requiresHeaders: true);

    /// <summary>Whether an error may come from a check that runs before the partition looks up the id.</summary>
    private static bool IsInvalid(Exception e) =>
        e is DaybookException { Code: ErrorCode.InvalidArgument or ErrorCode.TooLarge or ErrorCode.UnknownType };

    private Outcome Recorded(Outcome outcome)
    {
        _wasAccepted = outcome is Outcome.Accepted;
        return outcome;
    }

    private Outcome Logged(Outcome recorded, Exception failure)
    {
        LogOverruled(pipeline.Models.Objects.Logger, failure, command.Command.GetType().Name, _id);
        return recorded;
    }

    [LoggerMessage(2110, LogLevel.Warning, "An exception in the retry of command {Command} {Id} was replaced by its recorded outcome")]
    public static partial void LogOverruled(ILogger logger, Exception exception, string command, CommandId id);
}
