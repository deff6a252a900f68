using System.Diagnostics;

namespace Daybook.Core.Consumers;

/// <summary>Refuses the loops that ask for an event before they have finished the last one, which would acknowledge it too early.</summary>
internal static class BufferedLoops
{
    private static readonly string[] s_buffers = ["System.Threading.Tasks.Parallel+", "System.Linq.AsyncEnumerable+<<Chunk>"];

    /// <summary>Call it in the loop's first request. The workers of a parallel loop do look at their events, and so does an operator
    /// before a buffer, so only the caller shows these. The search ends at the application's own code.</summary>
    public static void RequireNone(string subscription)
    {
        foreach (var frame in new StackTrace().GetFrames())
        {
            var type = DiagnosticMethodInfo.Create(frame)?.DeclaringTypeName ?? "";
            if (Array.Exists(s_buffers, buffer => type.StartsWith(buffer, StringComparison.Ordinal)))
                throw Refusal(subscription, "is read by Chunk or Parallel.ForEachAsync");
            if (!type.StartsWith("System.", StringComparison.Ordinal)
                && DiagnosticMethodInfo.Create(frame)?.DeclaringAssemblyName != typeof(BufferedLoops).Assembly.FullName)
                return;
        }
    }

    public static DaybookException Unseen(string subscription) =>
        Refusal(subscription, "was asked for an event before the loop had read Recorded or called Deserialize on the last one");

    private static DaybookException Refusal(string subscription, string cause) => new(ErrorCode.InvalidArgument,
        $"The subscription '{subscription}' {cause}. Asking for the next event acknowledges the last, so a failure would lose the events " +
        "that were read ahead. Finish each event in an 'await foreach' loop. To work in parallel, run several loops under one name. For " +
        "batches, subscribe without a name, and store the Checkpoint of each batch's last event.");
}
