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
        var surveys = await SurveyAsync(chosen, old, cancellationToken).ConfigureAwait(false);
        var copies = (
            from each in chosen
            from stream in StreamsOf(each.Event)
            let copy = surveys[stream].CopyOf(each.Event, surveys[request.Stream.Value])
            where copy is not null && each.PatchOf(copy).Apply(copy.Data.Span) is not null
            select (Event: copy, Patch: each.PatchOf(copy))).ToList();
        if (copies.Count == 0)
            return (null, new RedactionReport([], []));
        var plan = new RedactionPlan([.. surveys.Keys], copies.ConvertAll(copy => copy.Patch), old, request.Reason, request.User,
            time.GetUtcNow())
        {
            Tenant = model.Codec.Reserved.ScopeOf(request.Stream).Tenant,
            Partitions = await PartitionsAsync(surveys, cancellationToken).ConfigureAwait(false),
        };
        if (!plan.ToOrder().Fits())
            throw new DaybookException(ErrorCode.TooLarge, "The redaction has too many events or fields. Split it into several.");
        return (plan, await ReportAsync(plan, surveys, cancellationToken).ConfigureAwait(false));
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
        WellFormed.Check(request.Reason + request.User, "The reason");
    }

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
        await model.Codec.Transform.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
        if (WhyUnreadable(redacted) is { } why && WhyUnreadable(recorded.Data.Span) is null)
            throw FieldChoice.Refusal(recorded, $"could not be read after the redaction. Specify a replacement that fits its type. {why}");

        string? WhyUnreadable(ReadOnlySpan<byte> body)
        {
            try
            {
                model.Codec.Read(recorded.Type, body);
                return null;
            }
            catch (Exception e) when (e is not (OutOfMemoryException or DaybookException { IsTransient: true }))
            {
                return ExceptionText.Of(e);
            }
        }
    }

    private async ValueTask<OrderedDictionary<string, StreamSurvey>> SurveyAsync(
        List<FieldChoice> chosen, OldValues old, CancellationToken cancellationToken)
    {
        var surveys = new OrderedDictionary<string, StreamSurvey>(StringComparer.Ordinal);
        foreach (var stream in chosen.SelectMany(each => StreamsOf(each.Event)).Distinct())
        {
            surveys[stream] = new StreamSurvey(chosen, old);
            await surveys[stream].ReadAsync(partitions, new StreamId(stream), cancellationToken).ConfigureAwait(false);
        }
        return surveys;
    }

    /// <summary>Any command with events in the streams may repeat a value in its result, which its coordinator stores.</summary>
    private async ValueTask<int[]> PartitionsAsync(OrderedDictionary<string, StreamSurvey> surveys, CancellationToken cancellationToken)
    {
        if (surveys.Values.Any(survey => survey.Positions is null))
            return [.. partitions.Map.All.Select(partition => partition.Value)];
        var found = new SortedSet<int>(surveys.Keys.Select(stream => partitions.Map.Of(new StreamId(stream)).Value));
        foreach (var position in surveys.Values.SelectMany(survey => survey.Positions!).TakeWhile(_ => found.Count < partitions.Map.Count))
            found.Add((await partitions.QueryAsync(new OutcomePartitionQuery(position), cancellationToken).ConfigureAwait(false)).Value);
        return [.. found];
    }

    private async ValueTask<RedactionReport> ReportAsync(
        RedactionPlan plan, OrderedDictionary<string, StreamSurvey> surveys, CancellationToken cancellationToken)
    {
        var (streams, remains) = (new List<RedactedStream>(), new List<string>());
        foreach (var (name, survey) in surveys)
        {
            var (stream, patches) = (new StreamId(name), plan.Events.Where(patch => patch.Stream == name).ToList());
            var effect = model.AggregateOf(stream) is { } aggregate ? new StateEffect(plan, stream, aggregate) : null;
            if (effect is not null)
            {
                await FoldWatch.RunAsync(scheduler, time, handlerTimeout, watch => effect.RunAsync(partitions, watch, cancellationToken))
                    .ConfigureAwait(false);
            }
            streams.Add(new(stream, patches.ConvertAll(patch => patch.Version),
                [.. patches.SelectMany(patch => patch.Fields.Keys).Distinct()], effect?.ChangedMembers ?? []) { Timers = survey.Timers });
            remains.AddRange([.. survey.Remains(plan, name), .. effect?.Remains ?? []]);
        }
        return new RedactionReport(streams, remains);
    }
}
