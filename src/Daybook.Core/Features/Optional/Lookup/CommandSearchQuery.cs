using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>One page of a <see cref="CommandSearch"/>. It reads durable records, so the partition's machine is not involved.</summary>
internal sealed class CommandSearchQuery(PartitionId partition, CommandSearch search) : RpcRequest<CommandPage>(Number, partition)
{
    public const RpcKind Number = (RpcKind)107;

    public override bool Writes => false;

    public override bool MayBeSlow => true;

    public static CommandSearchQuery Read(ref RecordDecoder decoder) => new(
        new PartitionId(decoder.ReadCount()),
        new CommandSearch((SearchKind)decoder.ReadByte(), decoder.ReadText())
        {
            Offset = ReadOffset(ref decoder),
            Span = Math.Clamp(decoder.ReadCount(), 1, CommandSearch.MostSpan),
            Most = Math.Clamp(decoder.ReadCount(), 1, CommandSearch.MostCommands),
            Time = decoder.ReadTime(),
            WantsUnattributed = decoder.ReadByte() == 1,
            OpensDetails = decoder.ReadByte() == 1,
            Transaction = decoder.ReadByte() == 1 ? decoder.ReadTransaction() : null,
        });

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteByte((byte)search.Kind);
        encoder.WriteText(search.Text);
        WriteOffset(encoder, search.Offset);
        encoder.WriteVarint(search.Span);
        encoder.WriteVarint(search.Most);
        encoder.WriteInt64(search.Time.UtcTicks);
        SentRecords.WriteFlag(encoder, search.WantsUnattributed);
        SentRecords.WriteFlag(encoder, search.OpensDetails);
        SentRecords.WriteFlag(encoder, search.Transaction.HasValue);
        if (search.Transaction is { } transaction)
            encoder.WriteTransaction(transaction);
    }

    public override ValueTask<CommandPage> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Router.Closing.EndsAsync((id, token) => SearchAsync(owner.Router.OwnerOf(id), token), Partition, cancellationToken);

    public override CommandPage ReadResponse(ref RecordDecoder decoder) => new(SentRecords.Read(ref decoder), ReadOffset(ref decoder))
    {
        Read = decoder.ReadVarint(), HasUnattributed = decoder.ReadByte() == 1, MayLackRecords = decoder.ReadByte() == 1,
    };

    protected override void WriteResponse(RecordEncoder encoder, CommandPage response)
    {
        SentRecords.Write(encoder, response.Commands);
        WriteOffset(encoder, response.Next);
        encoder.WriteVarint(response.Read);
        SentRecords.WriteFlag(encoder, response.HasUnattributed);
        SentRecords.WriteFlag(encoder, response.MayLackRecords);
    }

    private static void WriteOffset(RecordEncoder encoder, JournalOffset? offset) => encoder.WriteVarint((offset?.Value ?? -1) + 1);

    private static JournalOffset? ReadOffset(ref RecordDecoder decoder) =>
        decoder.ReadVarint() is > 0 and var stored ? new JournalOffset(stored - 1) : null;

    private async ValueTask<CommandPage> SearchAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var page = await new JournalSearch(Partition, owner.Summaries.Source, owner.Feed.Head).RunAsync(search, cancellationToken)
            .ConfigureAwait(false);
        if (!search.OpensDetails)
            return page;
        var opened = new List<LoggedCommand>();
        foreach (var command in page.Commands)
        {
            opened.Add(command.Outcome is Outcome.Rejected rejected
                ? command with { Outcome = await owner.Reads.OpenAsync(rejected, cancellationToken).ConfigureAwait(false) }
                : command);
        }
        return page with { Commands = opened };
    }
}
