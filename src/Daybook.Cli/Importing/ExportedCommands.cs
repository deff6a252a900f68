using System.Globalization;
using Daybook.Core.Operations;

namespace Daybook.Cli.Importing;

/// <summary>Adjacent lines of one command and one exported partition.</summary>
/// <param name="Lines">The lines.</param>
/// <param name="Partition">The partition.</param>
/// <param name="Ticks">The time of the command.</param>
/// <param name="Next">The command's next part. That of its last part is its first.</param>
/// <param name="FirstPredecessor">Where its entries in the list of predecessors begin.</param>
/// <param name="IsGuessed">Whether the lines do not name their transaction.</param>
internal readonly record struct CommandPart(LineRange Lines, int Partition, long Ticks, int Next, int FirstPredecessor, bool IsGuessed)
{
    /// <summary>The next part of the same partition; null for the last.</summary>
    public int? NextInPartition { get; init; }
}

/// <summary>
/// Finds the lines of each command, which an export lists partition by partition. It keeps their places in the file, not their events.
/// Lines of 0.2.0 do not name their transaction, so those with the same command id and metadata are taken for one.
/// </summary>
internal sealed class ExportedCommands(ExportFile file) : IDisposable
{
    /// <summary>All events of a command are in memory together.</summary>
    private const int MaxCommandBytes = 48 << 20;

    private const int BytesAroundBody = 256;

    /// <summary>Before 0.2.0, each partition recorded its part of a transaction with the time of its own clock.</summary>
    private const long MaxSkewTicks = TimeSpan.TicksPerMinute;

    private readonly TemporaryList<CommandPart> _parts = new();
    private readonly TemporaryList<int> _predecessors = new();
    private readonly TemporaryMap<OpenCommand> _open = new();
    private readonly Dictionary<int, (int First, int Last)> _partitions = [];
    private long _firstLacking;

    public int Count => _parts.Count;

    /// <summary>The first part of each partition.</summary>
    public IEnumerable<int> FirstParts => _partitions.Values.Select(parts => parts.First);

    public CommandPart this[int part]
    {
        get => _parts[part];
        set => _parts[part] = value;
    }

    /// <summary>The parts that have the previous events of a part's streams.</summary>
    public IEnumerable<int> PredecessorsOf(int part) =>
        _predecessors.Range(this[part].FirstPredecessor, part + 1 < Count ? this[part + 1].FirstPredecessor : _predecessors.Count);

    /// <summary>All parts of the command that a part belongs to.</summary>
    public IEnumerable<int> PartsWith(int part)
    {
        yield return part;
        for (var other = _parts[part].Next; other != part; other = _parts[other].Next)
            yield return other;
    }

    /// <param name="line">The next line.</param>
    /// <param name="predecessor">The part with the previous event of its stream; null if there is none.</param>
    /// <returns>The part that has the line.</returns>
    public int Add(ExportLine line, int? predecessor)
    {
        var (e, json) = (line.Event, line.Json);
        // A deletion removes the metadata of records that are left with only the engine's events.
        int? hash = json.Transaction is not null && EventJson.IsOfEngine(e.Type) ? null : HashOf(e.Metadata);
        var key = $"{e.Metadata.CommandId} {json.Transaction}";
        var open = json.Transaction is null ? null : _open[key];
        var hasOtherMetadata = hash is not null && open?.Hash is { } known && known != hash;
        if (json.Transaction is null || hasOtherMetadata)
        {
            key += string.Create(CultureInfo.InvariantCulture, $" {hash}");
            open = _open[key];
        }
        var command = open ?? default;
        var isContinued = open is not null && (json.Transaction is not null || MayContinue(command.Last, e));
        if (isContinued && command.Last == Count - 1 && this[command.Last] is var last && last.Partition == json.Partition)
            this[command.Last] = last with { Lines = last.Lines with { End = line.Range.End } };
        else
            command = isContinued ? command with { Last = AddPart(line, command.Last) } : new OpenCommand(AddPart(line, null), 0, 0);
        if (predecessor is { } earlier && earlier != command.Last)
            _predecessors.Add(earlier);
        command = command with { Lines = command.Lines + 1, Bytes = command.Bytes + e.Data.Length + BytesAroundBody };
        command = command with { Hash = command.Hash ?? hash };
        if (command.Bytes > MaxCommandBytes)
            throw file.ErrorAt(line.Number, $"Command {e.Metadata.CommandId} has more than {MaxCommandBytes >> 20} MiB of events. If " +
                "these are separate commands, give each its own \"commandId\".", ErrorCode.TooLarge);
        if (json.Transaction is null || command.Lines < json.TransactionEvents)
            _open[key] = command;
        else if (open is not null)
            _open[key] = null;
        _firstLacking = _firstLacking == 0 && json.LacksEvents ? line.Number : _firstLacking;
        return command.Last;
    }

    /// <summary>Call it after the last line.</summary>
    /// <param name="allowsPartial">Whether a part of a transaction may become a whole one.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a transaction lacks events.</exception>
    public void Complete(bool allowsPartial)
    {
        const string Remedy = "Readers would take the rest for a whole transaction. To accept that, add --allow-partial.";
        var first = _open.InOrder().Select(each => this[each.Value.Last]).Where(last => !last.IsGuessed).Min(last => (int?)last.Next);
        if (first is { } part && !allowsPartial)
            throw file.ErrorAt(this[part].Lines.Number, "The file lacks other events of this command, or they have other metadata. " +
                $"Export the whole book without filters, while the application is stopped. {Remedy}");
        if (_firstLacking > 0 && !allowsPartial)
            throw file.ErrorAt(_firstLacking, "Other events of this command may have expired or been truncated. " +
                $"Use 'daybook backup' and 'restore'. {Remedy}");
        _open.Dispose();
    }

    public void Dispose()
    {
        _open.Dispose();
        _parts.Dispose();
        _predecessors.Dispose();
    }

    private static int HashOf(EventMetadata metadata) => (metadata.Headers ?? Enumerable.Empty<KeyValuePair<string, string>>()).Aggregate(
        HashCode.Combine(metadata.CausationId, metadata.CorrelationId, metadata.Tenant, metadata.TraceParent),
        (hash, header) => hash ^ HashCode.Combine(header.Key, header.Value));

    private bool MayContinue(int part, RecordedEvent e) => Math.Abs(this[part].Ticks - e.Metadata.Time.UtcTicks)
        <= (this[part].Partition == e.Position.Partition.Value ? 0 : MaxSkewTicks);

    private int AddPart(ExportLine line, int? after)
    {
        var (part, json) = (Count, line.Json);
        var next = after is { } last ? this[last].Next : part;
        _parts.Add(new CommandPart(line.Range, json.Partition, json.Time.UtcTicks, next, _predecessors.Count, json.Transaction is null));
        this[after ?? part] = this[after ?? part] with { Next = part };
        if (_partitions.TryGetValue(json.Partition, out var parts))
            this[parts.Last] = this[parts.Last] with { NextInPartition = part };
        else
            parts.First = part;
        _partitions[json.Partition] = (parts.First, part);
        return part;
    }

    private readonly record struct OpenCommand(int Last, int Lines, int Bytes, int? Hash = null);
}
