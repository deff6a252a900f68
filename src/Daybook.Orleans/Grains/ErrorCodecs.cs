using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using Daybook.ZooKeeper;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Orleans.Serialization.Buffers;
using Orleans.Serialization.Codecs;
using Orleans.Serialization.Serializers;
using Orleans.Serialization.WireProtocol;

namespace Daybook.Orleans.Grains;

/// <summary>
/// Serializes a type of exception, and all that derive from it, as a <see cref="SentError"/>. The wire names only that base type, so a
/// receiver needs no other package to read it. Orleans finds these codecs in every process that references this package.
/// </summary>
internal abstract class ErrorCodec<TBase>(IValueSerializer<SentError> serializer) : IFieldCodec<TBase>, IDerivedTypeCodec
    where TBase : Exception
{
    public void WriteField<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, [AllowNull] Type expectedType, [AllowNull] TBase value)
        where TBufferWriter : IBufferWriter<byte> => Write(ref writer, fieldIdDelta, expectedType, value);

    void IFieldCodec.WriteField<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, [AllowNull] Type expectedType, [AllowNull] object? value) =>
        Write(ref writer, fieldIdDelta, expectedType, (Exception?)value);

    [return: MaybeNull]
    public TBase ReadValue<TInput>(ref Reader<TInput> reader, Field field) => (TBase?)Read(ref reader, field);

    [return: MaybeNull]
    object IFieldCodec.ReadValue<TInput>(ref Reader<TInput> reader, Field field) => Read(ref reader, field);

    protected virtual Exception ToException(SentError sent) => SentErrors.ToException(sent);

    private void Write<TBufferWriter>(ref Writer<TBufferWriter> writer, uint fieldIdDelta, Type? expectedType, Exception? value)
        where TBufferWriter : IBufferWriter<byte>
    {
        if (value is null)
        {
            ReferenceCodec.WriteNullReference(ref writer, fieldIdDelta);
            return;
        }

        ReferenceCodec.MarkValueField(writer.Session);
        writer.WriteStartObject(fieldIdDelta, expectedType!, typeof(TBase));
        var sent = SentErrors.Of(value);
        serializer.Serialize(ref writer, ref sent);
        writer.WriteEndObject();
    }

    private Exception? Read<TInput>(ref Reader<TInput> reader, Field field)
    {
        if (field.WireType == WireType.Reference)
            return ReferenceCodec.ReadReference<Exception, TInput>(ref reader, field);
        field.EnsureWireTypeTagDelimited();
        var place = ReferenceCodec.CreateRecordPlaceholder(reader.Session);
        var sent = default(SentError);
        serializer.Deserialize(ref reader, ref sent);
        var error = ToException(sent);
        ReferenceCodec.RecordObject(reader.Session, error, place);
        return error;
    }
}

/// <inheritdoc/>
[RegisterSerializer]
internal sealed class DaybookErrorCodec(IValueSerializer<SentError> serializer) : ErrorCodec<DaybookException>(serializer);

/// <inheritdoc/>
[RegisterSerializer]
internal sealed class ZooKeeperErrorCodec(IValueSerializer<SentError> serializer) : ErrorCodec<ZooKeeperException>(serializer);

/// <summary>A doubt has its own name on the wire, so that it stays one between any two releases.</summary>
[RegisterSerializer]
internal sealed class DoubtCodec(IValueSerializer<SentError> serializer) : ErrorCodec<InDoubtException>(serializer)
{
    protected override Exception ToException(SentError sent) =>
        SentErrors.ToException(sent) as InDoubtException ?? new InDoubtException((ErrorCode)sent.Code, sent.Message);
}

/// <summary>Writes the exceptions of Daybook that derive from neither base. <see cref="DaybookErrorCodec"/> reads them.</summary>
internal sealed class OtherErrorsCodec(IServiceProvider services) : IGeneralizedCodec
{
    // The provider asks for its generalized codecs while it initializes.
    private IFieldCodec<DaybookException> Codec => services.GetRequiredService<CodecProvider>().GetCodec<DaybookException>();

    public static void AddTo(IServiceCollection services) =>
        services.TryAddEnumerable(ServiceDescriptor.Singleton<IGeneralizedCodec, OtherErrorsCodec>());

    public bool IsSupportedType(Type type) => type.IsSubclassOf(typeof(Exception)) && SentErrors.IsOurs(type.Assembly.GetName());

    public void WriteField<TBufferWriter>(
        ref Writer<TBufferWriter> writer, uint fieldIdDelta, [AllowNull] Type expectedType, [AllowNull] object? value)
        where TBufferWriter : IBufferWriter<byte> => ((IFieldCodec)Codec).WriteField(ref writer, fieldIdDelta, expectedType, value);

    [return: MaybeNull]
    public object ReadValue<TInput>(ref Reader<TInput> reader, Field field) => ((IFieldCodec)Codec).ReadValue(ref reader, field);
}
