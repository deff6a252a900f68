using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Kind <see cref="RecordKind.RecoveryEnd"/>: nothing follows; the recovery point is whole.</summary>
/// <param name="Streams">How many streams the partition had.</param>
internal readonly record struct RecoveryEndRecord(int Streams)
{
    public void Write(RecordEncoder encoder) => encoder.WriteVarint(Streams);

    public static RecoveryEndRecord Read(ReadOnlySpan<byte> body) => new(new RecordDecoder(body).ReadCount());
}
