using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Diagnostics;

namespace Daybook.Core.Features;

/// <summary>Makes one attempt at a queued command. Its id is remembered for ever, so attempts can be repeated at any time.</summary>
internal sealed class OutboxSender(BookClient client)
{
    /// <returns>Null if the command was accepted, or its tenant deleted. Otherwise its dead letter.</returns>
    /// <exception cref="Exception">The attempt failed for a transient reason, and may have taken effect.</exception>
    public async Task<OutboxLetter?> SendAsync(OutboxEntry entry, CommandId id, CancellationToken cancellationToken)
    {
        client.Models.Ambient.LeaveAll(); // the entry has its scope and its recorded id
        using var cause = CommandCause.Enter(entry.Cause());
        try
        {
            var outcome = await BookTelemetry.Outbox("relay", id.Value, entry.TraceParent, cancellationToken)
                .RunAsync(async _ => Known(await DecideAsync(entry, id, cancellationToken).ConfigureAwait(false), id))
                .ConfigureAwait(false);
            return outcome is Outcome.Accepted ? null
                : Rejected(await SealedAsync(entry, cancellationToken).ConfigureAwait(false), FailedTimers.ReasonOf(outcome))
                    with { Outcome = outcome };
        }
        catch (DaybookException e) when (e.Code == ErrorCode.TenantDeleted && client.Models.Tenants.IsDeleted(entry.Scope().Tenant))
        {
            return null;
        }
        catch (Exception e) when (FailedTimers.IsPermanent(e) && !cancellationToken.IsCancellationRequested)
        {
            entry = await SealedAsync(entry, cancellationToken).ConfigureAwait(false);
            var error = await WithoutPersonalDataAsync(entry, e, cancellationToken).ConfigureAwait(false);
            return new(entry with { Failure = (e as DaybookException)?.Code ?? ErrorCode.HandlerFailed },
                $"The command for '{entry.Stream}' failed: {error}");
        }
    }

    private static Outcome Known(Outcome outcome, CommandId id) => outcome is Outcome.InDoubt doubt
        ? throw new InDoubtException(ErrorCode.Unavailable, $"It is not known whether command {id} took effect: {doubt.Cause}")
        : outcome;

    /// <summary>The detail of a rejection may be personal, so it stays in the recorded outcome.</summary>
    private static OutboxLetter Rejected(OutboxEntry entry, string reason) =>
        new(entry with { Rejection = reason }, $"The command for '{entry.Stream}' was rejected as '{reason}'.");

    /// <summary>A row may be older than the marks of its command, and its letter can stay for long.</summary>
    private async ValueTask<OutboxEntry> SealedAsync(OutboxEntry entry, CancellationToken cancellationToken)
    {
        if (SealedBody.Is(entry.Body))
            return entry;
        try
        {
            return await OutboxBodies.SealAsync(client, entry, cancellationToken).ConfigureAwait(false) ?? entry;
        }
        catch (DaybookException e) when (!TransientErrors.Is(e))
        {
            return entry; // this release cannot read it
        }
    }

    private async ValueTask<Outcome> DecideAsync(OutboxEntry entry, CommandId id, CancellationToken cancellationToken)
    {
        try
        {
            return await client.SendAsync(entry.Type, entry.Body, id, entry.Options(), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused && !entry.IsIdGiven)
        {
            // It was sent before a release or a removal changed its content.
            if (await client.OutcomeOfAsync(id, null, cancellationToken).ConfigureAwait(false) is { } recorded)
                return recorded;
            throw;
        }
    }

    /// <summary>The text of an error, fit to be stored.</summary>
    public async ValueTask<string> WithoutPersonalDataAsync(OutboxEntry entry, Exception error, CancellationToken cancellationToken)
    {
        var personal = client.Models.Now.Codec.Personal;
        if (!SealedBody.Is(entry.Body) || personal.Keys is not { } keys)
            return ExceptionText.Describe(error);
        await keys.LoadMissingAsync(SealedBody.Read(entry.Body, out _).Select(part => part.Subject), cancellationToken)
            .ConfigureAwait(false);
        return JsonTexts.Redact(ExceptionText.Describe(error), personal.TextsOf(new EventData(PersonalValues.Name, entry.Body)));
    }
}
