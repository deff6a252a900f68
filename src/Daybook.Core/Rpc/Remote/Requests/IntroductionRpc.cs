using System.Text.Json;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Rpc;

/// <summary>
/// Tells an owner the shapes of a command that it has refused for an unrecorded member, so that it can recognize the member's default.
/// Only a release that knows this request gives that refusal.
/// </summary>
internal sealed class IntroductionRpc(PartitionId partition, IReadOnlyList<RecordedShape> shapes)
    : ActionRpc(RpcKind.Introduction, partition)
{
    private const int Format = 1;

    public override bool Writes => false;

    public static IntroductionRpc Read(ref RecordDecoder decoder)
    {
        var partition = new PartitionId(decoder.ReadCount());
        var json = decoder.ReadText();
        var record = ShapeSource.Try(() => JsonSerializer.Deserialize(json, ShapeRecordJson.Default.ShapeRecord));
        return record is { Format: Format, Shapes: { } sent } && sent.All(IsValid)
            ? new(partition, sent)
            : throw new DaybookException(ErrorCode.Corrupted, "The shapes that another process has sent cannot be read.");

        static bool IsValid(RecordedShape? shape) => shape is { Name: not null, Id: not null } && ShapeSource.Try(shape.Parse) is not null;
    }

    public override void Write(RecordEncoder encoder)
    {
        base.Write(encoder);
        encoder.WriteText(JsonSerializer.Serialize(new ShapeRecord(Format, shapes), ShapeRecordJson.Default.ShapeRecord));
    }

    public override ValueTask<bool> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        owner.Models.Members?.Introduce(shapes);
        return new(true);
    }
}
