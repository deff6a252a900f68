using Daybook.Core.Common;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Wakes the relay for a row. If it awaits the row, it responds whether that has left the table within a short time.</summary>
internal sealed class RelayQuery(string outbox, string key, bool awaitsRow) : FlagRpc(Number, BookOutboxes.Lead)
{
    public const RpcKind Number = (RpcKind)121;

    public override bool Writes => false;

    public static RelayQuery Read(ref RecordDecoder decoder) => new(decoder.ReadText(), decoder.ReadText(), decoder.ReadByte() != 0);

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(outbox);
        encoder.WriteText(key);
        WriteResponse(encoder, awaitsRow);
    }

    public override async ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        if (awaitsRow && BookOutboxes.Find(owner, outbox) is null)
            return false; // the row is sent once a deploy has brought the outbox here
        var relay = BookOutboxes.At(owner, outbox).RelayOf(outbox);
        if (awaitsRow)
            return await relay.Waiters.HasLeftAsync(key, relay.Announce, cancellationToken).ConfigureAwait(false);
        relay.Announce();
        return false;
    }
}

/// <summary>A command that was not accepted, and why.</summary>
internal sealed record OutboxLetter(OutboxEntry Entry, string Error)
{
    /// <summary>The rejection or conflict, in the process that has sent the command.</summary>
    public Outcome? Outcome { get; init; }

    public static OutboxLetter Read(ref RecordDecoder decoder) => new(OutboxEntry.Parse(decoder.ReadText()), decoder.ReadText());

    public void Write(RecordEncoder encoder)
    {
        encoder.WriteText(Entry.ToJson());
        encoder.WriteText(Error);
    }
}

/// <summary>Stores a dead letter. It responds with false if there is no room.</summary>
internal sealed class AddLetterQuery(string outbox, LetterAddress address, OutboxLetter letter)
    : FlagRpc(Number, address.Partition)
{
    public const RpcKind Number = (RpcKind)122;

    public override bool Writes => true;

    public override bool MayBeSlow => true;

    public static AddLetterQuery Read(ref RecordDecoder decoder) =>
        new(decoder.ReadText(), LetterAddress.Read(ref decoder), OutboxLetter.Read(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(outbox);
        address.Write(encoder);
        letter.Write(encoder);
    }

    public override ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        BookOutboxes.At(owner, outbox).Letters.TryAddAsync(address, letter, cancellationToken);
}

/// <summary>Reads the dead letter of a row, if it has one.</summary>
internal sealed class FindLetterQuery(string outbox, LetterAddress address) : RpcRequest<OutboxLetter?>(Number, address.Partition)
{
    public const RpcKind Number = (RpcKind)123;

    public override bool Writes => false;

    public static FindLetterQuery Read(ref RecordDecoder decoder) => new(decoder.ReadText(), LetterAddress.Read(ref decoder));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(outbox);
        address.Write(encoder);
    }

    public override ValueTask<OutboxLetter?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        BookOutboxes.At(owner, outbox, ErrorCode.Unavailable).Letters.FindAsync(address, cancellationToken);

    public override OutboxLetter? ReadResponse(ref RecordDecoder decoder) =>
        decoder.ReadByte() == 0 ? null : OutboxLetter.Read(ref decoder);

    protected override void WriteResponse(RecordEncoder encoder, OutboxLetter? response)
    {
        encoder.WriteByte(response is null ? (byte)0 : (byte)1);
        response?.Write(encoder);
    }
}

/// <summary>Encrypts a command for a client, which has no keys. It responds with null if the type has no personal data.</summary>
internal sealed class SealQuery(string outbox, OutboxEntry entry) : RpcRequest<OutboxEntry?>(Number, BookOutboxes.Lead)
{
    public const RpcKind Number = (RpcKind)124;

    public override bool Writes => false;

    public static SealQuery Read(ref RecordDecoder decoder) => new(decoder.ReadText(), OutboxEntry.Parse(decoder.ReadText()));

    public override void Write(RecordEncoder encoder)
    {
        encoder.WriteText(outbox);
        encoder.WriteText(entry.ToJson());
    }

    public override ValueTask<OutboxEntry?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        BookOutboxes.At(owner, outbox).SealAsync(entry, cancellationToken);

    public override OutboxEntry? ReadResponse(ref RecordDecoder decoder) =>
        decoder.ReadText() is { Length: > 0 } json ? OutboxEntry.Parse(json) : null;

    protected override void WriteResponse(RecordEncoder encoder, OutboxEntry? response) => encoder.WriteText(response?.ToJson() ?? "");
}

/// <summary>Responds with the id of the book that a client writes into rows; null until that is recorded.</summary>
internal sealed class RowBookQuery() : RpcRequest<Guid?>(Number, BookOutboxes.Lead)
{
    public const RpcKind Number = (RpcKind)126;

    public override bool Writes => false;

    public static RowBookQuery Read(ref RecordDecoder decoder)
    {
        decoder.ReadCount(); // the partition
        return new();
    }

    public override ValueTask<Guid?> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        new(owner.Features.Find<BookOutboxes>()?.Books.Own);

    public override Guid? ReadResponse(ref RecordDecoder decoder) => decoder.ReadGuid() is var id && id != Guid.Empty ? id : null;

    protected override void WriteResponse(RecordEncoder encoder, Guid? response) => encoder.WriteGuid(response ?? Guid.Empty);
}
