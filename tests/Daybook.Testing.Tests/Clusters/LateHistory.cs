using Daybook.Servers.Histories;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Records calls when they begin and end. What an accepted one had seen is known only at the end of the run.</summary>
internal sealed class LateHistory<TCall, TReturn>
{
    private readonly List<Entry> _entries = [];
    private long _now;

    public IReadOnlyList<Entry> Entries => _entries;

    public Entry Begin(TCall call, CommandId? command)
    {
        var entry = new Entry(call, command, new LogicalTime(_now++));
        _entries.Add(entry);
        return entry;
    }

    /// <param name="entry">What has ended.</param>
    /// <param name="seen">What it returned; null when it was not carried out and never will be.</param>
    public void End(Entry entry, Func<TReturn>? seen)
    {
        entry.Completed = new LogicalTime(_now++);
        (entry.Completion, entry.Seen) = (seen is null ? Completion.Fail : Completion.Ok, seen);
    }

    public History<TCall, TReturn> ToHistory() => new(_entries.Select((entry, i) => new Operation<TCall, TReturn>(
        i, new ProcessId(i), entry.Call, entry.Completion, entry.Seen is { } seen ? seen() : default, entry.Invoked, entry.Completed)));

    internal sealed class Entry(TCall call, CommandId? command, LogicalTime invoked)
    {
        public TCall Call => call;

        public CommandId? Command => command;

        public LogicalTime Invoked => invoked;

        public LogicalTime Completed { get; set; } = LogicalTime.Never;

        public Completion Completion { get; set; } = Completion.Info;

        public Func<TReturn>? Seen { get; set; }
    }
}
