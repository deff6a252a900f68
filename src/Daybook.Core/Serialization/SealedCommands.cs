namespace Daybook.Core.Serialization;

/// <summary>Decrypts the commands of timers.</summary>
internal static class SealedCommands
{
    /// <summary>The body of a command as the serializer wrote it, without what was erased.</summary>
    /// <param name="codec">The codec of the book.</param>
    /// <param name="stored">The body as it was stored.</param>
    /// <param name="isType">Recognizes the type of the command.</param>
    /// <param name="cancellationToken">Stops waiting for keys.</param>
    /// <exception cref="DaybookException">The process cannot decrypt it.</exception>
    public static async ValueTask<byte[]> OpenAsync(
        EventCodec codec, ReadOnlyMemory<byte> stored, Func<Type, bool> isType, CancellationToken cancellationToken)
    {
        var values = codec.Personal.Values ?? throw new DaybookException(ErrorCode.InvalidArgument,
            "The command has encrypted members, but this program marks nothing with [PersonalData] or has no key store. Restore both.");
        return await values.OpenAsync(stored, isType, cancellationToken).ConfigureAwait(false) ?? [];
    }

    /// <summary>The body of a <see cref="CommandScheduled"/> with its command decrypted.</summary>
    public static async ValueTask<ReadOnlyMemory<byte>> RevealAsync(
        EventCodec codec, RecordedEvent recorded, CancellationToken cancellationToken)
    {
        var scheduled = (CommandScheduled)codec.Read(recorded.Type, recorded.Data.Span);
        var body = await OpenAsync(codec, scheduled.Body, type => type.FullName == scheduled.Command, cancellationToken)
            .ConfigureAwait(false);
        return codec.Encode(scheduled with { Body = body }).Data;
    }
}
