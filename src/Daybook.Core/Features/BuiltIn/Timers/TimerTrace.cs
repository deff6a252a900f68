using System.Diagnostics;
using Daybook.Core.Common;
using Daybook.Core.Partition;
using Daybook.Diagnostics;

namespace Daybook.Core.Features;

/// <summary>
/// Carries a trace from the command that sets a timer to the command that the timer sends. A trace includes one wait in a row: the next
/// timer starts a new trace with a link, or the trace of a recurring timer would never end.
/// </summary>
/// <remarks>The context is among the stored command's headers, because a new property would park the table of earlier releases.</remarks>
internal static class TimerTrace
{
    private const string Parent = "daybook.timer-parent";
    private const string Link = "daybook.timer-link";

    /// <summary>Adds the trace of the event that set a timer to the options that are stored with its command.</summary>
    public static CommandOptions Store(CommandOptions options, EventMetadata from)
    {
        if (from.TraceParent is not { } trace || !ActivityContext.TryParse(trace, null, out _))
            return options;
        return options.With(HasWaited(options) && from.Headers?.ContainsKey(CommandChain.Waited) == true ? Link : Parent, trace);
    }

    /// <summary>Adds the trace of a stored command to other options.</summary>
    public static CommandOptions Copy(StoredCommand command, CommandOptions options) =>
        command.Headers?.FirstOrDefault(each => each.Key is Parent or Link) is { Key: { } name, Value: var trace }
            ? options.With(name, trace)
            : options;

    /// <summary>Turns stored options into those to send, within the timer's span.</summary>
    public static CommandOptions ToSend(CommandOptions options)
    {
        if (options.Headers is { } stored && (stored.ContainsKey(Parent) || stored.ContainsKey(Link)))
        {
            var rest = stored.Where(each => each.Key is not (Parent or Link)).ToDictionary(StringComparer.Ordinal);
            options = options with { Headers = rest.Count > 0 ? rest : null };
        }
        return Activity.Current is not null && HasWaited(options) ? options.With(CommandChain.Waited, "1") : options;
    }

    /// <summary>The span of one attempt; null if nobody listens, or if it would start a trace and may not.</summary>
    public static SpanPlan? Of(StoredCommand command, Func<bool> mayTrace, CancellationToken stopping)
    {
        if (!BookTelemetry.Activities.HasListeners())
            return null;
        var parent = command.Headers?.GetValueOrDefault(Parent);
        return parent is null && !mayTrace() ? null
            : BookTelemetry.Fire(command.Type, command.Id, parent, command.Headers?.GetValueOrDefault(Link), stopping);
    }

    /// <summary>A timer that is due at once continues its chain, whose length is limited.</summary>
    private static bool HasWaited(CommandOptions options) => options.Headers?.ContainsKey(CommandChain.Header) != true;
}
