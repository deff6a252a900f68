using System.Text;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Features;

/// <summary>Reads one page of a <see cref="RejectedQuery"/>. It stops at a number of records, bytes or matches, whatever the filter
/// is.</summary>
internal sealed class RejectedScan(string? tenant, RejectedFilter filter)
{
    private const int StepRecords = 64;
    private const int EnoughBytes = 4 << 20;

    private readonly byte[] _tenant = Encoding.UTF8.GetBytes(tenant ?? "");
    private readonly byte[] _user = Encoding.UTF8.GetBytes(filter.User ?? "");

    /// <summary>A journal can only be read forwards, so this steps back a few records at a time.</summary>
    public async ValueTask<RejectedReport> RunAsync(PartitionOwner owner, int records, CancellationToken cancellationToken)
    {
        var (found, bytes) = (new List<(long Offset, RejectedCommand Command)>(), 0L);
        var (start, end) = (owner.Journal.Manifest.Start.Value, Math.Min(owner.Feed.Head.Value, filter.Before));
        var oldest = Math.Max(start, end - Math.Min(records, RejectedQuery.MaxRecords));
        while (end > oldest && found.Count < RejectedQuery.MaxCommands && bytes < EnoughBytes)
        {
            var (from, newer) = (Math.Max(oldest, end - StepRecords), found.Count);
            var cursor = new JournalCursor(owner.Journal.Reader, new JournalOffset(from));
            await using var disposing = cursor.ConfigureAwait(false);
            while (await cursor.ReadDurableAsync(new JournalOffset(end), cancellationToken).ConfigureAwait(false) is { } entry)
            {
                found.InsertRange(newer, NewestFirst(entry, oldest, end));
                bytes += entry.Data.Length;
                from = Math.Min(from, entry.Frame.First.Value); // entries are read whole
            }
            end = Math.Max(oldest, from);
        }
        var next = found.Count > RejectedQuery.MaxCommands ? found[RejectedQuery.MaxCommands].Offset + 1 : end;
        return new([.. found.Take(RejectedQuery.MaxCommands).Select(each => each.Command)]) { Next = next > start ? next : null };
    }

    private Stack<(long Offset, RejectedCommand Command)> NewestFirst(JournalEntry entry, long oldest, long end)
    {
        var (found, offset) = (new Stack<(long Offset, RejectedCommand Command)>(), entry.Frame.First.Value);
        for (var cursor = entry.Records; offset < end && cursor.MoveNext(); offset++)
        {
            if (offset >= oldest && Matches(cursor.Read()))
                found.Push((offset, RejectedCommand.Of(cursor.Read())));
        }
        return found;
    }

    private bool Matches(in JournalRecord record) => record.IsFailure
        && record.Command.Ticks >= filter.Since.UtcTicks && record.Command.Ticks <= filter.Until.UtcTicks
        && (_tenant.Length == 0 || record.Command.Header(TenantScope.Header).SequenceEqual(_tenant))
        && (_user.Length == 0 || record.Command.Header(CustomHeaders.User).SequenceEqual(_user));
}
