using System.Diagnostics;
using System.Runtime.CompilerServices;
using Daybook.Core.Common;
using Daybook.Diagnostics;

namespace Daybook;

/// <summary>Measures the commands that are sent to a book, and traces them.</summary>
/// <param name="book">Distinguishes it from others of the process; empty for the only one, null for a book that is not observed.</param>
/// <param name="tracesPerSecond">As <see cref="DaybookOptions.MaxTracesPerSecond"/>.</param>
internal sealed class CommandTelemetry(string? book, int tracesPerSecond)
{
    /// <summary>The name under which appends are measured. No type of a command can have it.</summary>
    public const string Append = "(append)";

    private const string InDoubt = "in_doubt";

    private static readonly SafeMeter s_meter = new(BookTelemetry.Name);

    private static readonly SafeInstrument<double> s_commands = s_meter.CreateHistogram<double>(
        "daybook.command.duration", "s", "From the sending of a command to its outcome.", advice: new()
        {
            HistogramBucketBoundaries =
                [0.0001, 0.00025, 0.0005, 0.001, 0.0025, 0.005, 0.01, 0.025, 0.05, 0.1, 0.25, 0.5, 1, 2.5, 5, 10, 30, 60],
        });

    private readonly TraceLimit _traces = new(tracesPerSecond);

    /// <summary>False when nobody listens.</summary>
    public bool IsOn => (s_commands.Enabled || BookTelemetry.Activities.HasListeners()) && book is not null;

    /// <summary>Whether work that is about to send a command may have a span. A new trace counts toward the limit.</summary>
    public bool MayTrace() => book is not null && MayTrace(Stopwatch.GetTimestamp());

    /// <summary>Sends a command, as an activity of its own if there may be one more, and measures it.</summary>
    /// <param name="command">The name of its type.</param>
    /// <param name="id">Its id.</param>
    /// <param name="send">Sends it.</param>
    /// <param name="sent">What <paramref name="send"/> needs, so that it captures nothing.</param>
    public ValueTask<Outcome> SendAsync<TSent>(string command, CommandId id, Func<TSent, ValueTask<Outcome>> send, TSent sent)
    {
        var start = Stopwatch.GetTimestamp();
        return MayTrace(start) ? TraceAsync(command, id, send, sent, start) : MeasureAsync(command, send(sent), start);
    }

    private bool MayTrace(long now) => BookTelemetry.Activities.HasListeners() && (Activity.Current is not null || _traces.Allows(now));

    private ValueTask<Outcome> TraceAsync<TSent>(
        string command, CommandId id, Func<TSent, ValueTask<Outcome>> send, TSent sent, long start) =>
        BookTelemetry.Send(command, id).RunAsync(async span =>
        {
            try
            {
                var outcome = await MeasureAsync(command, send(sent), start).ConfigureAwait(false);
                span?.SetTag("daybook.outcome", ResultOf(outcome));
                if (outcome is Outcome.InDoubt)
                    span?.Fail(InDoubt);
                return outcome;
            }
            catch (Exception e)
            {
                span?.SetTag("daybook.outcome", ResultOf(e));
                throw;
            }
        });

    // Apart from the activity: at full load most commands have none, and this keeps little until they are answered.
    [AsyncMethodBuilder(typeof(PoolingAsyncValueTaskMethodBuilder<>))]
    private async ValueTask<Outcome> MeasureAsync(string command, ValueTask<Outcome> answer, long start)
    {
        try
        {
            var outcome = await answer.ConfigureAwait(false);
            Record(start, command, ResultOf(outcome));
            return outcome;
        }
        catch (Exception e)
        {
            Record(start, command, ResultOf(e));
            throw;
        }
    }

    private static string ResultOf(Outcome outcome) => outcome switch
    {
        Outcome.Accepted => "accepted",
        Outcome.Rejected => "rejected",
        Outcome.Conflict => "conflict",
        _ => InDoubt,
    };

    private static string ResultOf(Exception failure) =>
        failure is DaybookException { Code: var code } ? code.ToString() : failure.GetType().Name;

    private void Record(long start, string command, string result)
    {
        var seconds = Stopwatch.GetElapsedTime(start).TotalSeconds;
        KeyValuePair<string, object?> named = new("daybook.command", command), ended = new("daybook.outcome", result);
        if (string.IsNullOrEmpty(book))
            s_commands.Record(seconds, named, ended);
        else
            s_commands.Record(seconds, named, ended, new("daybook.book", book));
    }
}
