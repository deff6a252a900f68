using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Tells whether a command has events in some streams. It reads each event once, and has one user at a time.</summary>
internal sealed class StreamCommands(IReadOnlyList<string> streams, IPartitionClient partitions)
{
    private readonly HashSet<CommandId> _commands = [];
    private readonly Dictionary<string, long> _read = new(StringComparer.Ordinal);

    /// <summary>It waits for a transaction in flight. Events that were deleted do not count.</summary>
    public async ValueTask<bool> ContainsAsync(CommandId command, CancellationToken cancellationToken)
    {
        foreach (var stream in streams.TakeWhile(_ => !_commands.Contains(command)))
            _read[stream] = await ReadAsync(stream, _read.GetValueOrDefault(stream), cancellationToken).ConfigureAwait(false);
        return _commands.Contains(command);
    }

    /// <returns>The newest version.</returns>
    private async ValueTask<long> ReadAsync(string stream, long after, CancellationToken cancellationToken)
    {
        var newest = after;
        try
        {
            var events = partitions.ReadEventsAsync(new StreamId(stream), null, ReadDirection.Backwards, cancellationToken);
            await foreach (var recorded in events.TakeWhile(each => each.Version.Value > after).ConfigureAwait(false))
            {
                newest = Math.Max(newest, recorded.Version.Value);
                _commands.Add(recorded.Metadata.CommandId);
            }
        }
        catch (DaybookException e) when (e.Code == ErrorCode.Truncated)
        {
            // It has no earlier events.
        }
        return newest;
    }
}
