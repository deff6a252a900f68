using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>Searches the end of a journal for rejections and conflicts, newest first. It reads durable records, so the partition's
/// machine is not involved.</summary>
/// <param name="partition">The partition.</param>
/// <param name="records">How many records to search at most.</param>
internal sealed class RejectedQuery(PartitionId partition, int records) : RpcRequest<IReadOnlyList<RejectedCommand>>(Number, partition)
{
    private const int StepRecords = 64;
    private const int EnoughBytes = 4 << 20;
    private const int LeastBytes = 36;

    public const RpcKind Number = (RpcKind)73;
    public const int MaxRecords = 1024;
    public const int MaxCommands = 20;

    public override bool Writes => false;

    /// <summary>The only tenant whose commands are wanted; null for all. An owner of 0.2.0 must not get one.</summary>
    public string? Tenant { get; init; }

    public static RejectedQuery Read(ref RecordDecoder decoder) =>
        new(new PartitionId(decoder.ReadCount()), decoder.ReadCount()) { Tenant = decoder.AtEnd ? null : decoder.ReadText() };

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(records);
        if (Tenant is not null)
            encoder.WriteText(Tenant);
    }

    public override ValueTask<IReadOnlyList<RejectedCommand>> ExecuteAsync(
        LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync((id, token) => SearchAsync(owner.Router.OwnerOf(id), token), Partition, cancellationToken);

    public override IReadOnlyList<RejectedCommand> ReadResponse(ref RecordDecoder decoder)
    {
        var commands = new RejectedCommand[decoder.ReadCountOf(LeastBytes)];
        for (var i = 0; i < commands.Length; i++)
        {
            commands[i] = new RejectedCommand(decoder.ReadGuid(), decoder.ReadTime(), (ulong)decoder.ReadInt64(), decoder.ReadText(),
                ReadOptional(ref decoder), ReadOptional(ref decoder), decoder.ReadByte() == 1);
        }
        return commands;
    }

    protected override void WriteResponse(RecordEncoder encoder, IReadOnlyList<RejectedCommand> response)
    {
        encoder.WriteVarint(response.Count);
        foreach (var command in response)
        {
            encoder.WriteGuid(command.Id);
            encoder.WriteInt64(command.Time.UtcTicks);
            encoder.WriteInt64((long)command.Fingerprint);
            encoder.WriteText(command.Reason);
            encoder.WriteText(command.Detail);
            encoder.WriteText(command.Stream);
            encoder.WriteByte(command.HasPersonalDetail ? (byte)1 : (byte)0);
        }
    }

    private static string? ReadOptional(ref RecordDecoder decoder) => decoder.ReadText() is { Length: > 0 } text ? text : null;

    /// <summary>A journal can only be read forwards, so this steps back a few records at a time.</summary>
    private async ValueTask<IReadOnlyList<RejectedCommand>> SearchAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var (found, bytes, end) = (new List<RejectedCommand>(), 0L, owner.Feed.Head);
        var oldest = Math.Max(owner.Journal.Manifest.Start.Value, end.Value - Math.Min(records, MaxRecords));
        while (end.Value > oldest && found.Count < MaxCommands && bytes < EnoughBytes)
        {
            var (from, newer) = (new JournalOffset(Math.Max(oldest, end.Value - StepRecords)), found.Count);
            var cursor = new JournalCursor(owner.Journal.Reader, from);
            await using var disposing = cursor.ConfigureAwait(false);
            while (await NextAsync(cursor, end, cancellationToken).ConfigureAwait(false) is { } entry)
            {
                found.InsertRange(newer, NewestFirst(entry, oldest));
                bytes += entry.Data.Length;
                from = entry.Frame.First < from ? entry.Frame.First : from; // entries are read whole
            }
            end = from;
        }
        return [.. found.Take(MaxCommands)];
    }

    /// <summary>The store's reader may learn a little later than the owner that an entry is durable.</summary>
    private static async ValueTask<JournalEntry?> NextAsync(JournalCursor cursor, JournalOffset end, CancellationToken cancellationToken)
    {
        for (var mayGrow = true; ; mayGrow = await cursor.WaitAsync(cancellationToken).ConfigureAwait(false))
        {
            var entry = await cursor.ReadAsync(end, cancellationToken).ConfigureAwait(false);
            if (entry is not null || cursor.Next >= end || !mayGrow)
                return entry;
        }
    }

    private Stack<RejectedCommand> NewestFirst(JournalEntry entry, long oldest)
    {
        var (found, offset) = (new Stack<RejectedCommand>(), entry.Frame.First.Value);
        for (var cursor = entry.Records; cursor.MoveNext(); offset++)
        {
            if (offset >= oldest && RejectedCommand.Of(cursor.Read()) is { } command
                && (Tenant is null || cursor.Read().Command.Metadata().Headers?.GetValueOrDefault(TenantScope.Header) == Tenant))
                found.Push(command);
        }
        return found;
    }
}
