using System.Runtime.ExceptionServices;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>
/// Finds the outcome of an earlier attempt, for a command that fails before it reaches its partition
/// (docs/design/command-ids.md#recorded-outcomes). Nothing is written. If the partition cannot be asked, its transient error replaces the
/// failure, which might be the wrong answer.
/// </summary>
internal sealed class RecordedOutcomes(CurrentModel models, IPartitionClient partitions)
{
    /// <summary>Whether a recorded outcome takes precedence over an exception.</summary>
    public static bool MayOverrule(Exception failure, CancellationToken cancellationToken) =>
        !IsCancellation(failure, cancellationToken) && !AccessDenial.Is(failure);

    /// <summary>Whether a failure only says that the sender has stopped waiting.</summary>
    public static bool IsCancellation(object failure, CancellationToken cancellationToken) =>
        failure is OperationCanceledException && cancellationToken.IsCancellationRequested;

    /// <summary>The name of a command without its namespace and the types around it, as fingerprints have it.</summary>
    public static string ShortName(string name) => name[(name.AsSpan().LastIndexOfAny('.', '+') + 1)..];

    /// <summary>The recorded outcome of a command, or in doubt while it cannot be read; null when there is none.</summary>
    /// <param name="command">The command.</param>
    /// <param name="id">Its id.</param>
    /// <param name="options">Its options.</param>
    /// <param name="checksSender">True if authorization may have stopped it. Its tenant and headers must then fit the record.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <param name="requiresHeaders">Whether the options must also have all headers of the record.</param>
    public async ValueTask<Outcome?> OfAsync(SentCommand command, CommandId id, CommandOptions options, bool checksSender,
        CancellationToken cancellationToken, bool requiresHeaders = false)
    {
        if (await RequestOfAsync(command, id, options).ConfigureAwait(false) is not { } request)
            return null;
        var anonymous = TenantOf(options) with { Receipt = options.Receipt, IsRebuilt = options.IsRebuilt, CausedAt = options.CausedAt };
        var sender = IdSenders.Of(id, options);
        CommandOptions[] forms = sender == 0 ? [options] : [options with { Sender = sender }, options];
        foreach (var form in forms)
        {
            var probe = new RetryProbe(request.First.Stream, id, checksSender ? options : anonymous,
                CommandFingerprint.Under(form, request.Fingerprint), "", checksSender, requiresHeaders);
            if (await AskAsync(probe, cancellationToken).ConfigureAwait(false) is { } outcome)
                return command.Open(outcome);
        }
        return null;
    }

    /// <summary>The same for a command that cannot be created or has no handler, by its name and any request hash. No behavior can
    /// run for it, so a book with one that authorizes finds nothing. All partitions are asked, and those that do not answer are left
    /// out: otherwise one of them would hide every such mistake.</summary>
    public async ValueTask<Outcome?> OfNameAsync(string name, CommandId id, CommandOptions options, CancellationToken cancellationToken)
    {
        if (Array.Exists(models.Now.Behaviors, behavior => new BehaviorRole(behavior.Type).Authorizes))
            return null;
        var (map, command) = (partitions.Map, ShortName(name));
        (CommandId Id, CommandOptions Options)[] forms =
            FormerIds.Of(id) is { } former ? [(id, options), (former.Id, former.Recorded(options))] : [(id, options)];
        var found = await Task.WhenAll(
            from form in forms from partition in map.All select FindAsync(partition, form.Id, form.Options))
            .ConfigureAwait(false);
        return found.OfType<Outcome>().ToArray() is [var outcome, ..] ? models.Now.Open(outcome) : null;

        async Task<Outcome?> FindAsync(PartitionId partition, CommandId each, CommandOptions recordedWith)
        {
            try
            {
                if (await partitions.OutcomeOfAsync(partition, each, cancellationToken).ConfigureAwait(false) is null)
                    return null;
                foreach (var fingerprint in FingerprintsOf(command, options.RequestHash))
                {
                    var probe = new RetryProbe(
                        map.OwnStreamOf(partition), each, recordedWith, fingerprint, command, requiresTenant: true, requiresHeaders: true);
                    if (await AskAsync(probe, cancellationToken).ConfigureAwait(false) is { } recorded)
                        return recorded;
                }
                return null;
            }
            catch (DaybookException)
            {
                return null;
            }
        }
    }

    /// <summary>The recorded outcome of an append that failed validation.</summary>
    /// <exception cref="DaybookException">There is none: the failure itself.</exception>
    public async ValueTask<Outcome> OfAppendAsync(DaybookException failure, StreamId stream, ReadOnlyMemory<EventData> events, CommandId id,
        CommandOptions? options, CancellationToken cancellationToken)
    {
        if (!failure.IsTransient && !id.IsEmpty && FingerprintOf(stream, events.Span) is { } fingerprint
            && await AskAsync(new RetryProbe(stream, id, TenantOf(options), fingerprint, "", requiresTenant: false), cancellationToken)
                .ConfigureAwait(false) is { } outcome)
            return outcome;
        ExceptionDispatchInfo.Throw(failure);
        return null;
    }

    /// <summary>Whether a command must be sent under the id that earlier releases gave it, since its tenant has used that id.</summary>
    public async ValueTask<bool> HasUsedAsync(SentCommand command, FormerId former, CommandOptions options,
        CancellationToken cancellationToken) =>
        await RequestOfAsync(command, former.Id, options).ConfigureAwait(false) is { } request
        && await HasUsedAsync(request.First.Stream, request.Fingerprint, former, options, cancellationToken).ConfigureAwait(false);

    /// <summary>The same for an append.</summary>
    public ValueTask<bool> HasUsedAsync(StreamId stream, ReadOnlyMemory<EventData> events, FormerId former, CommandOptions? options,
        CancellationToken cancellationToken) =>
        FingerprintOf(stream, events.Span) is { } fingerprint ? HasUsedAsync(stream, fingerprint, former, options, cancellationToken)
            : new(false);

    /// <summary>Where no tenant is recorded, only the content shows whose command it was.</summary>
    private async ValueTask<bool> HasUsedAsync(
        StreamId stream, ulong fingerprint, FormerId former, CommandOptions? options, CancellationToken cancellationToken)
    {
        if (await partitions.OutcomeOfAsync(partitions.Map.Of(stream), former.Id, cancellationToken).ConfigureAwait(false) is null)
            return false;
        var recorded = former.Recorded(TenantOf(options));
        var probe = new RetryProbe(stream, former.Id, recorded, recorded.Tenant is null ? fingerprint : 0, "", requiresTenant: true);
        return await SendAsync(probe, cancellationToken).ConfigureAwait(false) switch
        {
            Outcome.InDoubt doubt => throw new DaybookException(ErrorCode.Unavailable, doubt.Cause),
            var outcome => outcome is not null,
        };
    }

    /// <summary>What a request may be recorded with. Without a name, it may have created any command.</summary>
    private ulong[] FingerprintsOf(string command, ulong requestHash)
    {
        if (requestHash == 0)
            return [0];
        if (command.Length > 0)
            return [CommandFingerprint.OfRequest(command, requestHash)];
        return [.. models.Now.Commands.Select(binding => CommandFingerprint.NameOf(binding.CommandType))
            .Select(name => CommandFingerprint.OfRequest(name, requestHash))];
    }

    private static CommandOptions TenantOf(CommandOptions? options) => new() { Tenant = options?.Tenant };

    private static ulong? FingerprintOf(StreamId stream, ReadOnlySpan<EventData> events)
    {
        foreach (var e in events)
        {
            if (string.IsNullOrEmpty(e.Type))
                return null;
        }
        return stream.Value.Length == 0 || events.IsEmpty ? null : CommandFingerprint.Of(stream, events);
    }

    /// <summary>Null for a command that names no aggregate, and so cannot have been recorded.</summary>
    private async ValueTask<WriteRequest?> RequestOfAsync(SentCommand command, CommandId id, CommandOptions options)
    {
        try
        {
            var request = command.Unprepared(id, TenantScope.Of(options));
            if (request.HasTwoSpellings)
                await new KeyedStreams(models, partitions).RespellAsync(request).ConfigureAwait(false);
            return request;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            return null;
        }
    }

    private async ValueTask<Outcome?> AskAsync(RetryProbe probe, CancellationToken cancellationToken)
    {
        try
        {
            return await SendAsync(probe, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            return null; // the options cannot be sent
        }
    }

    private async ValueTask<Outcome?> SendAsync(RetryProbe probe, CancellationToken cancellationToken) =>
        RetryProbe.OutcomeIn(
            await partitions.SendAsync(probe, cancellationToken).AsTask().WaitAsync(cancellationToken).ConfigureAwait(false));
}
