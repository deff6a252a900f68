using System.Runtime.CompilerServices;
using Daybook.Core.Model;
using Daybook.Diagnostics;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Counts the events that were stored without an indirect <see cref="TagAttribute"/> or <see cref="DataSubjectAttribute"/>.
/// </summary>
internal sealed partial class MissedMarks(BookModel model, ProgressMeter progress)
{
    private readonly HashSet<string> _tagged = [.. TaggedIn(model)];
    private readonly Dictionary<(string Type, bool IsTag), (long Count, RecordedEvent First)> _found = [];

    /// <summary>The stored names of the event types that have an indirect tag.</summary>
    public static IEnumerable<string> TaggedIn(BookModel model) =>
        model.Aggregates.FirstOrDefault()?.Tags?.WithIndirectTags.Select(model.Codec.NameOf) ?? [];

    /// <summary>Passes events on, and examines each.</summary>
    public async IAsyncEnumerable<RecordedEvent> WatchAsync(
        IAsyncEnumerable<RecordedEvent> events, [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await foreach (var recorded in events.WithCancellation(cancellationToken).ConfigureAwait(false))
        {
            progress.Add();
            var personal = model.Codec.Personal.Types.FirstOrDefault(type => type.HasIndirectSubject && type.Name == recorded.Type);
            if (!recorded.IsCopy && (personal is not null || _tagged.Contains(recorded.Type)))
                await ExamineAsync(recorded, personal, cancellationToken).ConfigureAwait(false);
            yield return recorded;
        }
    }

    public void Log(ILogger logger)
    {
        foreach (var ((type, isTag), (count, first)) in _found)
        {
            if (isTag)
                LogUntagged(logger, count, type, first.Version.Value, first.Stream.Value);
            else
                LogOtherSubject(logger, count, type, first.Version.Value, first.Stream.Value);
        }
    }

    private async ValueTask ExamineAsync(RecordedEvent recorded, PersonalType? personal, CancellationToken cancellationToken)
    {
        try
        {
            await model.Codec.Transform.PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
            var value = model.Codec.Open(new EventData(recorded.Type, recorded.Data));
            if (_tagged.Contains(recorded.Type) && LacksTag(recorded, value))
                Count(recorded, isTag: true);
            if (personal is not null && SealedBody.IsAbout(recorded.Stream.Value, recorded.Data.Span) && !personal.Subjects.Any(
                read => read!(value) is { } name
                    && personal.Reserved.Qualify(personal.Reserved.ScopeOf(recorded.Stream), new(name)) == recorded.Stream))
                Count(recorded, isTag: false);
        }
        catch (DaybookException e) when (!e.IsTransient)
        {
            // Reading the event reports what is wrong with it.
        }
    }

    private bool LacksTag(RecordedEvent recorded, object value)
    {
        var (targets, streams) = (new List<Target>(), recorded.Tags ?? [recorded.Stream.Value]);
        model.Aggregates.First().Tags!.Collect(value, targets, model.Aggregates.First().Naming);
        Target.MoveAll(targets, model.Codec.Reserved.ScopeOf(recorded.Stream));
        return targets.Exists(target => !streams.Contains(target.Stream.Value));
    }

    private void Count(RecordedEvent recorded, bool isTag)
    {
        var (count, first) = _found.GetValueOrDefault((recorded.Type, isTag), (0, recorded));
        _found[(recorded.Type, isTag)] = (count + 1, first);
    }

    [LoggerMessage(1502, LogLevel.Warning, "{Count} events of type {Type} were stored without one of their tags, first version {Version} " +
        "of '{Stream}'. The tagged aggregates lack these events; send them commands that record what they have missed")]
    private static partial void LogUntagged(ILogger logger, long count, string type, long version, string stream);

    [LoggerMessage(1503, LogLevel.Warning, "{Count} events of type {Type} are encrypted for their stream instead of their [DataSubject], " +
        "first version {Version} of '{Stream}'. To erase a person's data in them, also forget the streams of these events")]
    private static partial void LogOtherSubject(ILogger logger, long count, string type, long version, string stream);
}
