using System.Text;
using Daybook.Core.Model;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>
/// Answers questions about the commands in the streams of a redaction. An answer that must be read first is given as false and noted, so
/// repeat the work while <see cref="LoadAsync"/> returns true. It has one user at a time.
/// </summary>
internal sealed class StreamCommands(RedactionPlan plan, IPartitionClient partitions)
{
    private const int BytesPerCommand = 32;

    private readonly Dictionary<CommandId, bool> _keepsValue = []; // of all commands that were read
    private readonly Dictionary<string, long> _read = new(StringComparer.Ordinal);
    private readonly HashSet<CommandId> _sought = [], _wanted = [];
    private readonly Dictionary<(StreamId Stream, long Version, CommandId Command), bool?> _lacking = [];

    public long Bytes => (long)_keepsValue.Capacity * BytesPerCommand;

    /// <summary>Forgets the answers that a later command may change.</summary>
    public void Clear()
    {
        _sought.Clear();
        _lacking.Clear();
    }

    /// <summary>Whether a command has events in the streams, and none of them keeps an old value. It then took any old value from the
    /// redacted events. Events that were deleted do not count.</summary>
    public bool IsRelated(CommandId command)
    {
        if (_keepsValue.TryGetValue(command, out var keeps))
            return !keeps;
        if (_sought.Add(command))
            _wanted.Add(command);
        return false;
    }

    /// <inheritdoc cref="LacksAsync"/>
    public bool Lacks(StreamId stream, long version, CommandId command) =>
        !_lacking.TryAdd((stream, version, command), null) && _lacking[(stream, version, command)] == true;

    /// <summary>Whether a stream certainly has no event of a command at a version.</summary>
    public async ValueTask<bool> LacksAsync(StreamId stream, long version, CommandId command, CancellationToken cancellationToken)
    {
        try
        {
            var found = await partitions.EventAtAsync(stream, version, cancellationToken).ConfigureAwait(false);
            return found?.Metadata.CommandId != command;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            return false;
        }
    }

    /// <summary>Reads what was asked for. It waits for transactions in flight.</summary>
    /// <returns>False if nothing was needed.</returns>
    public async ValueTask<bool> LoadAsync(CancellationToken cancellationToken)
    {
        var open = _lacking.Where(each => each.Value is null).Select(each => each.Key).ToList();
        foreach (var asked in open)
            _lacking[asked] = await LacksAsync(asked.Stream, asked.Version, asked.Command, cancellationToken).ConfigureAwait(false);
        if (_wanted.Count == 0)
            return open.Count > 0;
        foreach (var stream in plan.Streams)
            _read[stream] = await ReadAsync(stream, _read.GetValueOrDefault(stream), cancellationToken).ConfigureAwait(false);
        _wanted.Clear();
        return true;
    }

    /// <returns>The newest version.</returns>
    private async ValueTask<long> ReadAsync(string stream, long after, CancellationToken cancellationToken)
    {
        var newest = after;
        var events = partitions.KeptEventsAsync(new StreamId(stream), cancellationToken);
        await foreach (var recorded in events.TakeWhile(each => each.Version.Value > after).ConfigureAwait(false))
        {
            newest = Math.Max(newest, recorded.Version.Value);
            var id = recorded.Metadata.CommandId;
            _keepsValue[id] = _keepsValue.GetValueOrDefault(id)
                || (!EngineEvents.Has(recorded.Type) && plan.Old.AreIn(Encoding.UTF8.GetString(plan.Redact(recorded).Data.Span)));
        }
        return newest;
    }
}
