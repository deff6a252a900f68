using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Checks a request against the stored events, and finds all that it changes. It writes nothing.</summary>
/// <param name="partitions">Reads the events.</param>
/// <param name="model">Reads and folds them.</param>
/// <param name="scheduler">Runs the folds.</param>
/// <param name="time">Dates the redaction.</param>
/// <param name="handlerTimeout">How long the application's code may run for one event.</param>
internal sealed class RedactionPlanner(
    IPartitionClient partitions, BookModel model, Scheduler scheduler, TimeProvider time, TimeSpan handlerTimeout)
{
    private const int MostReasonChars = 1000;

    /// <returns>The plan, which is null if nothing changes, and its report with stored names.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, <see cref="ErrorCode.Truncated"/> or
    /// <see cref="ErrorCode.TooLarge"/>: the request cannot be carried out.</exception>
    public async ValueTask<(RedactionPlan? Plan, RedactionReport Report)> PlanAsync(
        RedactionRequest request, CancellationToken cancellationToken)
    {
        Check(request);
        var chosen = await ChooseAsync(request, cancellationToken).ConfigureAwait(false);
        var old = OldValues.Of(scheduler.NewId(), chosen.SelectMany(each => each.Values)
            .Where(value => value.Token.Text != JsonValues.TextOf(value.Replacement)));
        if (old.AreIn(request.Reason) || old.AreIn(request.User) || request.Fields.Any(each => old.AreIn(each.Replacement)))
            throw new DaybookException(ErrorCode.InvalidArgument, "The reason and the replacements are stored, so they must not contain " +
                "a value that is redacted.");
        var streams = await FindCopiesAsync(chosen, cancellationToken).ConfigureAwait(false);
        var copies = (
            from each in chosen
            from stream in StreamsOf(each.Event)
            let copy = streams[stream].CopyOf(each.Event, streams[request.Stream.Value])
            where copy is not null
            let body = copy.Type == EngineEvents.Scheduled ? each.Event.Data : copy.Data
            where each.PatchOf(copy).Apply(body.Span) is not null
                || RedactedHeaders.ChangesOf([each.PatchOf(copy)], copy.Metadata).Count > 0
            select (Event: copy, Patch: each.PatchOf(copy))).ToList();
        if (copies.Count == 0)
            return (null, new RedactionReport([], []));
        var plan = new RedactionPlan([.. streams.Keys], copies.ConvertAll(copy => copy.Patch), old, request.Reason, request.User,
            time.GetUtcNow())
        {
            Tenant = model.Codec.Reserved.ScopeOf(request.Stream).Tenant,
            CertainOnly = !request.IncludeDoubtful,
        };
        if (RedactedHeaders.AreNamedBy(request))
            plan = await WithWholeCommandsAsync(plan, cancellationToken).ConfigureAwait(false);
        if (!plan.ToOrder().Fits())
            throw TooLarge();
        return (plan, await ReportAsync(plan, cancellationToken).ConfigureAwait(false));
    }

    private static void Check(RedactionRequest request)
    {
        RequestCheck.Stream(request.Stream);
        if (request.Versions is not { Count: > 0 } || request.Versions.Any(version => version < 1))
            throw new DaybookException(ErrorCode.InvalidArgument, "Specify the version of each event to redact. The first is 1.");
        if (request.Fields is not { Count: > 0 } || request.Fields.Any(each => string.IsNullOrWhiteSpace(each?.Path)))
            throw new DaybookException(ErrorCode.InvalidArgument, "Specify the name of each field to redact.");
        if (string.IsNullOrWhiteSpace(request.Reason) || request.Reason.Length > MostReasonChars)
            throw new DaybookException(ErrorCode.InvalidArgument, $"Specify a reason of 1 to {MostReasonChars} characters.");
        if (request is { IncludeDoubtful: true, ExcludeDoubtful: true })
            throw new DaybookException(ErrorCode.InvalidArgument, "Either include the doubtful matches or exclude them, not both.");
        WellFormed.Check(request.Reason + request.User, "The reason");
    }

    private static DaybookException TooLarge() =>
        new(ErrorCode.TooLarge, "The redaction has too many events or fields. Split it into several.");

    /// <summary>The first is the event's own.</summary>
    private static IEnumerable<string> StreamsOf(RecordedEvent recorded) => (recorded.Tags ?? []).Append(recorded.Stream.Value).Distinct();

    private async ValueTask<List<FieldChoice>> ChooseAsync(RedactionRequest request, CancellationToken cancellationToken)
    {
        var chosen = new List<FieldChoice>();
        foreach (var version in request.Versions.Distinct().Order())
        {
            var recorded = await partitions.EventAtAsync(request.Stream, version, cancellationToken).ConfigureAwait(false)
                ?? throw new DaybookException(ErrorCode.InvalidArgument,
                    $"Stream '{request.Stream}' has no event with version {version}. Check the name and the version.");
            if (recorded.Type == EngineEvents.Scheduled && model.Codec.IsKnown(recorded.Type)) // its text may be encrypted
                recorded = recorded with
                {
                    Data = await SealedCommands.RevealAsync(model.Codec, recorded, cancellationToken).ConfigureAwait(false),
                };
            chosen.Add(FieldChoice.Of(recorded, request.Fields));
            await RequireReadableAsync(chosen[^1], cancellationToken).ConfigureAwait(false);
        }
        return request.Fields.FirstOrDefault(named => !chosen.Exists(each => each.Has(named))) is { } missing
            ? throw FieldChoice.Missing(chosen[0].Event, missing)
            : chosen;
    }

    private async ValueTask RequireReadableAsync(FieldChoice choice, CancellationToken cancellationToken)
    {
        var recorded = choice.Event;
        if (!model.Codec.IsKnown(recorded.Type) || choice.PatchOf(recorded).Apply(recorded.Data.Span) is not { } redacted)
            return;
        await model.Codec.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
        if (WhyUnreadable(redacted) is { } why && WhyUnreadable(recorded.Data.Span) is null)
            throw FieldChoice.Refusal(recorded, $"could not be read after the redaction. Specify a replacement that fits its type. {why}");

        string? WhyUnreadable(ReadOnlySpan<byte> body)
        {
            try
            {
                model.Codec.Read(recorded with { Data = body.ToArray() });
                return null;
            }
            catch (Exception e) when (e is not (OutOfMemoryException or DaybookException { IsTransient: true }))
            {
                return ExceptionText.Of(e);
            }
        }
    }

    private async ValueTask<OrderedDictionary<string, StreamCopies>> FindCopiesAsync(
        List<FieldChoice> chosen, CancellationToken cancellationToken)
    {
        var streams = new OrderedDictionary<string, StreamCopies>(StringComparer.Ordinal);
        foreach (var stream in chosen.SelectMany(each => StreamsOf(each.Event)).Distinct())
        {
            streams[stream] = new StreamCopies(chosen);
            await streams[stream].ReadAsync(partitions, new StreamId(stream), cancellationToken).ConfigureAwait(false);
        }
        return streams;
    }

    /// <summary>All events of a command share its headers, so their states, read models and dead letters must follow too.</summary>
    private async ValueTask<RedactionPlan> WithWholeCommandsAsync(RedactionPlan plan, CancellationToken cancellationToken)
    {
        var survey = new BookSurvey(plan, partitions, scheduler, time);
        await survey.RunAsync(cancellationToken).ConfigureAwait(false);
        List<EventPatch> patches = [.. plan.Events];
        foreach (var found in survey.ChangedHeaders)
        {
            if (found.More > 0)
                throw TooLarge();
            var others = found.Versions.Except(plan.Events.Where(each => each.Stream == found.Where).Select(each => each.Version)).ToList();
            await foreach (var recorded in partitions.KeptEventsAsync(new StreamId(found.Where), cancellationToken)
                .TakeWhile(each => others.Count > 0 && each.Version.Value >= others[0]).ConfigureAwait(false))
            {
                var version = recorded.Version.Value;
                var command = recorded.Metadata.CommandId.Value;
                if (others.Contains(version) && !EngineEvents.Has(recorded.Type) && plan.HeadersOf(command) is { Count: > 0 } headers)
                    patches.Add(new(found.Where, version, command, recorded.Type, headers));
            }
        }
        return plan with { Streams = [.. plan.Streams.Union(patches.Select(each => each.Stream))], Events = patches };
    }

    private async ValueTask<RedactionReport> ReportAsync(RedactionPlan plan, CancellationToken cancellationToken)
    {
        var effects = new Dictionary<string, StateEffect>(StringComparer.Ordinal);
        foreach (var name in plan.Streams)
        {
            if (model.AggregateOf(new StreamId(name)) is not { } aggregate)
                continue;
            var effect = effects[name] = new StateEffect(plan, new StreamId(name), aggregate);
            await FoldWatch.RunAsync(scheduler, time, handlerTimeout, watch => effect.RunAsync(partitions, watch, cancellationToken))
                .ConfigureAwait(false);
        }
        var survey = new BookSurvey(plan, partitions, scheduler, time);
        await survey.RunAsync(cancellationToken).ConfigureAwait(false);
        var streams =
            from name in plan.Streams
            let patches = plan.Events.Where(patch => patch.Stream == name).ToList()
            select new RedactedStream(new StreamId(name), patches.ConvertAll(patch => patch.Version),
                [.. patches.SelectMany(patch => patch.Fields.Keys).Distinct()], effects.GetValueOrDefault(name)?.ChangedMembers ?? [])
            {
                Timers = survey.TimersOf(name),
            };
        var states = effects.Where(each => each.Value.HasDoubts).Select(each => FindingTexts.Doubtful(Place.State, each.Key));
        return new([.. streams], [.. survey.Remains, .. effects.Values.SelectMany(effect => effect.Remains).Select(plan.Old.Hide)])
        {
            OtherChanges = [.. survey.Changes],
            Doubtful = [.. survey.Doubtful, .. states.Select(plan.Old.Hide)],
        };
    }
}
