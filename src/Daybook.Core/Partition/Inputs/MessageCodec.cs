using System.Buffers.Binary;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// Messages between partitions as bytes, for a receiver in another process. Events and states are written as the journal has them. A frame
/// is: magic, version, two zeros, CRC-32C of what follows, the id of the book (16 bytes), the kind, the transaction, the body.
/// Each body begins with the participant. Later formats must keep all of that up to the participant, so that they can be refused.
/// </summary>
/// <param name="models">Finds the aggregate of a stream by its name.</param>
/// <param name="book">The id of the book; it is not asked for before there is a message.</param>
internal sealed class MessageCodec(CurrentModel models, Func<Guid> book)
{
    private const byte Magic = 0xDC;
    private const byte Version = 3;
    private const int CheckedFrom = 8;

    private readonly MessageBodies _bodies = new(models);

    private enum Kind : byte
    {
        Lock = 1,
        Grant = 2,
        Prepare = 3,
        Vote = 4,
        Decision = 5,
        Applied = 6,
        Query = 7,
        Bundle = 8,
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the store is not open yet.</exception>
    public Guid Book => book();

    /// <summary>Less than a network drops. A batch whose Grant or Prepare is larger is refused, and runs again in halves.</summary>
    public int MaxFrameBytes { get; init; } = 64 * 1024 * 1024;

    /// <summary>Appends the frame of a message.</summary>
    public void Write(RecordEncoder encoder, TransactionMessage message) => Write(encoder, message, book());

    /// <summary>Appends the frame of a message for a process of the given book.</summary>
    public void Write(RecordEncoder encoder, TransactionMessage message, Guid receiversBook)
    {
        var start = encoder.Length;
        var limit = new FrameLimit(start, MaxFrameBytes);
        encoder.WriteRaw([Magic, Version, 0, 0, 0, 0, 0, 0]);
        encoder.WriteGuid(receiversBook);
        WriteContent(encoder, message, limit);
        limit.Check(encoder);
        var frame = encoder.Slice(start, encoder.Length - start);
        BinaryPrimitives.WriteUInt32LittleEndian(frame[4..], Crc32C.Compute(frame[CheckedFrom..]));
    }

    /// <summary>Reads one frame.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NewerFormat"/>; <see cref="ErrorCode.InvalidArgument"/> for a message of
    /// another book; <see cref="ErrorCode.Corrupted"/> for anything that is no message. Nothing may follow from the bytes.</exception>
    public TransactionMessage Read(ReadOnlySpan<byte> frame)
    {
        if (frame.Length < CheckedFrom || frame[0] != Magic || frame[1] == 0 || frame[2] != 0 || frame[3] != 0)
            throw Damaged("it is not a message between partitions");
        if (frame[1] != Version)
            throw new DaybookException(ErrorCode.NewerFormat,
                $"A message between partitions has format {frame[1]}; this version reads only {Version}.");
        if (BinaryPrimitives.ReadUInt32LittleEndian(frame[4..]) != Crc32C.Compute(frame[CheckedFrom..]))
            throw Damaged("its checksum does not match");
        var decoder = new RecordDecoder(frame[CheckedFrom..]);
        if (decoder.ReadGuid() is var other && other != book())
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"A message between partitions belongs to book {other}, not to {book()}.");
        var message = Read((Kind)decoder.ReadByte(), decoder.ReadTransaction(), ref decoder);
        return decoder.AtEnd ? message : throw Damaged("it is longer than its content");
    }

    /// <summary>What to tell the coordinator about a frame that could not be read, so that it ends the attempt at once.</summary>
    /// <returns>Null when the frame is damaged, or of a kind that no attempt waits for.</returns>
    public static MessageRefusal? RefusalOf(ReadOnlySpan<byte> frame, DaybookException why)
    {
        if (frame.Length < CheckedFrom || frame[0] != Magic
            || BinaryPrimitives.ReadUInt32LittleEndian(frame[4..]) != Crc32C.Compute(frame[CheckedFrom..]))
            return null;
        try
        {
            var decoder = new RecordDecoder(frame[CheckedFrom..]);
            var (sendersBook, kind, id) = (decoder.ReadGuid(), (Kind)decoder.ReadByte(), decoder.ReadTransaction());
            var (participant, isRequest) = (MessageBodies.ReadPartition(ref decoder), kind is Kind.Lock or Kind.Prepare);
            var error = new DaybookException(why.Code,
                $"Partition {(isRequest ? participant : id.Coordinator)} could not read a message of the transaction. {why.Message} " +
                "Nothing was written.");
            return kind switch
            {
                Kind.Lock or Kind.Grant => new(new GrantMessage(id, participant, default, default, [], error), sendersBook, isRequest),
                Kind.Prepare or Kind.Vote => new(new VoteMessage(id, participant, error), sendersBook, isRequest),
                _ => null,
            };
        }
        catch (DaybookException)
        {
            return null;
        }
    }

    private void WriteContent(RecordEncoder encoder, TransactionMessage message, FrameLimit limit)
    {
        encoder.WriteByte((byte)KindOf(message));
        encoder.WriteTransaction(message.Transaction);
        switch (message)
        {
            case LockMessage locks: MessageBodies.Write(encoder, locks); break;
            case GrantMessage grant: MessageBodies.Write(encoder, grant, limit); break;
            case PrepareMessage prepare: _bodies.Write(encoder, prepare, limit); break;
            case VoteMessage vote: encoder.WriteVarint(vote.From.Value); MessageBodies.WriteError(encoder, vote.Refusal); break;
            case DecisionMessage decision: MessageBodies.Write(encoder, decision); break;
            case AppliedMessage applied: MessageBodies.Write(encoder, applied); break;
            case QueryMessage query: encoder.WriteVarint(query.From.Value); break;
            case BundleMessage bundle: WriteBundle(encoder, bundle, limit); break;
        }
    }

    private void WriteBundle(RecordEncoder encoder, BundleMessage bundle, FrameLimit limit)
    {
        encoder.WriteVarint(bundle.To.Value);
        encoder.WriteVarint(bundle.Messages.Count);
        foreach (var message in bundle.Messages)
            WriteContent(encoder, message, limit);
    }

    private BundleMessage ReadBundle(ref RecordDecoder decoder)
    {
        var (to, messages) = (MessageBodies.ReadPartition(ref decoder), new List<TransactionMessage>());
        for (var left = decoder.ReadCount(); left > 0; left--)
        {
            var kind = (Kind)decoder.ReadByte();
            var message = kind == Kind.Bundle ? null : Read(kind, decoder.ReadTransaction(), ref decoder);
            messages.Add(message?.To == to && BundleMessage.Takes(message) ? message : throw Damaged("its bundle has a foreign message"));
        }
        return messages is [] ? throw Damaged("its bundle is empty") : new BundleMessage(messages);
    }

    private TransactionMessage Read(Kind kind, TransactionId id, ref RecordDecoder decoder) => kind switch
    {
        Kind.Lock => _bodies.ReadLock(id, ref decoder),
        Kind.Grant => _bodies.ReadGrant(id, ref decoder),
        Kind.Prepare => _bodies.ReadPrepare(id, ref decoder),
        Kind.Vote => new VoteMessage(id, MessageBodies.ReadPartition(ref decoder), MessageBodies.ReadError(ref decoder)),
        Kind.Decision => MessageBodies.ReadDecision(id, ref decoder),
        Kind.Applied => MessageBodies.ReadApplied(id, ref decoder),
        Kind.Query => new QueryMessage(id, MessageBodies.ReadPartition(ref decoder)),
        Kind.Bundle => ReadBundle(ref decoder),
        _ => throw Damaged($"its kind is {(byte)kind}"),
    };

    private static Kind KindOf(TransactionMessage message) => message switch
    {
        LockMessage => Kind.Lock,
        GrantMessage => Kind.Grant,
        PrepareMessage => Kind.Prepare,
        VoteMessage => Kind.Vote,
        DecisionMessage => Kind.Decision,
        AppliedMessage => Kind.Applied,
        QueryMessage => Kind.Query,
        BundleMessage => Kind.Bundle,
        _ => throw new ArgumentOutOfRangeException(nameof(message), message.GetType().Name, "This message has no bytes."),
    };

    private static DaybookException Damaged(string what) =>
        new(ErrorCode.Corrupted, $"A message between partitions cannot be read: {what}.");
}

/// <summary>The error that takes the place of a message that could not be read.</summary>
/// <param name="Message">A refusal, addressed to the coordinator.</param>
/// <param name="Book">The book of the unreadable message's sender.</param>
/// <param name="IsForSender">True when the coordinator sent that message; false when it was to receive it.</param>
internal sealed record MessageRefusal(TransactionMessage Message, Guid Book, bool IsForSender);
