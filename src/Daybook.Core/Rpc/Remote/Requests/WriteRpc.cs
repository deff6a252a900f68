using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;

namespace Daybook.Core.Rpc;

/// <summary>A command or an append: the command travels by name and stored form, and is decided where its first aggregate is.</summary>
internal sealed class WriteRpc(PartitionId partition, WriteRequest request, BookModel model) : RpcRequest<Outcome>(RpcKind.Write, partition)
{
    public override bool Writes => true;

    public override RequestClass Class => RequestClass.Application;

    public CommandId Id => request.Id;

    public WriteRequest Request => request;

    /// <inheritdoc cref="Core.Partition.Request.StartedAt"/>
    public Instant StartedAt => request.StartedAt;

    private ForeignBody? ForeignCommand { get; init; }

    private ForeignBody? ForeignPrepared { get; init; }

    /// <summary>Starts the timeout at the owner. It does not know how much of the caller's is left.</summary>
    public void Arrived(Instant now) => (request.StartedAt, request.Wait) = (now, CommandWait.Remote);

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: no handler is registered here for the command.</exception>
    public static WriteRpc Read(ref RecordDecoder decoder, BookModel model, CommandNames? names = null)
    {
        var partition = new PartitionId(decoder.ReadCount());
        var expected = decoder.ReadVarint() is var named and not 0 ? ExpectedVersion.Exactly(new StreamVersion(named - 1))
            : ExpectedVersion.Any;
        var header = VersionConditions.Unpack(SentOrigin.ReadHeader(ref decoder), ref expected);
        var name = decoder.ReadText();
        if (name == RetryProbe.SentName)
            return new WriteRpc(partition, RetryProbe.Read(ref decoder, header), model);
        if (name.Length == 0)
            return new WriteRpc(partition, ReadAppend(ref decoder, model, header, expected), model);
        var command = ReadCommand(names ?? model.Names, name, new(decoder.ReadBlock().ToArray(), model.Codec.Serializer), out var binding);
        var request = command.Request(header.CommandId, header.Options with { ExpectedVersion = expected }, header.Fingerprint);
        if (!decoder.AtEnd)
            request.Respell(ReadSpellings(ref decoder, request.All ?? [request.First]));
        return new WriteRpc(partition, request, model)
        {
            ForeignCommand = command.Foreign,
            ForeignPrepared = binding.Form.CheckPrepared(header.Options),
        };
    }

    private static SentCommand ReadCommand(CommandNames names, string name, CommandBody body, out CommandBinding binding)
    {
        try
        {
            binding = names.Find(name);
            return binding.Accept(body);
        }
        catch (DaybookException e) when (e.Code is ErrorCode.UnknownType or ErrorCode.InvalidArgument)
        {
            throw new DaybookException(e.Code,
                $"{e.Message} The sender may run another release than the node that decides. Send it again once both run the same.", e);
        }
    }

    /// <summary>Fails if deciding it here would lose a value that the sender has given.</summary>
    public async ValueTask RequireKeptAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        if (ForeignCommand is not null || ForeignPrepared is not null)
            _ = owner.Router.OwnerOf(Partition); // A former owner says so instead, and the sender tries the present one.
        if (ForeignCommand is { } command)
            await owner.Models.Members!.RequireKeptAsync(command, isForwarded: true, cancellationToken).ConfigureAwait(false);
        if (ForeignPrepared is { } prepared)
            await owner.Models.Members!.RequireKeptAsync(prepared, isForwarded: true, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Fails if the sender has chosen the partition by another first aggregate, so that no retry can reach an owner.</summary>
    public void RequireSameFirst(LocalPartitionClient owner)
    {
        if (request.Binding is null)
            return;
        var own = owner.Map.Of(request.First.Stream);
        if (own == Partition || owner.Router.Owns(own))
            return;
        throw new DaybookException(ErrorCode.Unavailable,
            $"'{request.Name}' was sent to partition {Partition}, but the node there finds its first aggregate in partition {own}. " +
            "Nothing was written. The sender may run another release than the node that decides. Send it again once both run the same.");
    }

    public override IntroductionRpc? Introduction() => request.Binding is { } binding ? new(Partition, binding.Form.Describe()) : null;

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteVarint(request.Expected.Named is { } version ? version.Value + 1 : 0);
        var header = request.Header(0) with { Options = request.Options, Result = SentOrigin.Pack(request.Options) };
        VersionConditions.Pack(header, request.Expected).Write(encoder);
        request.Write(encoder, model.Codec);
        if (request.HasTwoSpellings)
            WriteSpellings(encoder, request.All is { } all ? all[..request.Named] : [request.First]);
    }

    public override ValueTask<Outcome> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        if (ForeignCommand is not null || ForeignPrepared is not null)
            return ExecuteForeignAsync(owner, cancellationToken);
        RequireSameFirst(owner);
        return owner.SendAsync(request, cancellationToken);
    }

    public override Outcome ReadResponse(ref RecordDecoder decoder)
    {
        var outcome = SentOutcome.Read(ref decoder, request.Id)
            ?? throw new DaybookException(ErrorCode.Corrupted, "The command response from another process contains no outcome.");
        request.IsRetry = !decoder.AtEnd && decoder.ReadByte() == 1;
        return !decoder.AtEnd && outcome is Outcome.Accepted accepted ? accepted with { Address = decoder.ReadText() } : outcome;
    }

    /// <summary>Encodes the whole response to a command that has an outcome.</summary>
    public byte[] ResponseWith(Outcome outcome)
    {
        var encoder = EncoderPool.Take();
        MessageBodies.WriteError(encoder, null);
        WriteResponse(encoder, outcome);
        var bytes = encoder.WrittenSpan.ToArray();
        EncoderPool.Return(encoder);
        return bytes;
    }

    protected override void WriteResponse(RecordEncoder encoder, Outcome response)
    {
        SentOutcome.Write(encoder, response);
        var address = (response as Outcome.Accepted)?.Address;
        if (request.IsRetry || address is not null) // earlier releases stop reading before what they do not know
            encoder.WriteByte(request.IsRetry ? (byte)1 : (byte)0);
        if (address is not null)
            encoder.WriteText(address);
    }

    private async ValueTask<Outcome> ExecuteForeignAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        await RequireKeptAsync(owner, cancellationToken).ConfigureAwait(false);
        RequireSameFirst(owner); // second, because a member that this node lacks may be the cause
        return await owner.SendAsync(request, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The sender's streams follow the command if one has a preview name, which may depend on the sender's time zone.</summary>
    private static void WriteSpellings(RecordEncoder encoder, Target[] targets)
    {
        foreach (var target in Array.Exists(targets, static target => target.Naming == KeyNaming.Preview) ? targets : [])
        {
            encoder.WriteByte((byte)target.Naming);
            encoder.WriteText(target.Stream.Value);
        }
    }

    private static Target[] ReadSpellings(ref RecordDecoder decoder, Target[] exact)
    {
        var targets = new Target[exact.Length];
        for (var i = 0; i < targets.Length; i++)
            targets[i] = exact[i] with { Naming = (KeyNaming)decoder.ReadByte(), Stream = decoder.ReadStream() };
        return targets;
    }

    private static AppendRequest ReadAppend(ref RecordDecoder decoder, BookModel model, in CommandHeader header, ExpectedVersion expected)
    {
        var stream = decoder.ReadStream();
        var events = decoder.ReadList(StoredEvent.LeastBytes, (ref decoder) => EventCodec.Read(ref decoder, out _));
        return AppendRequest.For(model, stream, expected, events, header.CommandId, header.Options);
    }
}
