using System.Text.Json;
using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Rpc;

/// <summary>Reads the recorded shapes of events for a client, which has no stores, so that it recognizes those of a newer release.
/// </summary>
internal sealed class EventShapesRpc(PartitionId partition) : RpcRequest<IReadOnlyList<RecordedShape>>(RpcKind.EventShapes, partition)
{
    private const int Format = 1;

    public override bool Writes => false;

    /// <returns>None if the owner runs Daybook 0.6.0, which does not know the request.</returns>
    public static async ValueTask<IReadOnlyList<RecordedShape>> SendAsync(IPartitionClient owners, CancellationToken cancellationToken)
    {
        try
        {
            return await owners.QueryAsync(new EventShapesRpc(new(0)), cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (IsUnknownKind(e))
        {
            return [];
        }
    }

    public override async ValueTask<IReadOnlyList<RecordedShape>> ExecuteAsync(
        LocalPartitionClient owner, CancellationToken cancellationToken)
    {
        var members = owner.Models.Members ?? throw new DaybookException(ErrorCode.NotOwner, "The store of the book is not open.");
        return [.. (await members.ReadShapesAsync(cancellationToken).ConfigureAwait(false)).Where(shape => shape.Kind == StoredKind.Event)];
    }

    public override IReadOnlyList<RecordedShape> ReadResponse(ref RecordDecoder decoder)
    {
        var json = decoder.ReadText();
        var record = ShapeSource.Try(() => JsonSerializer.Deserialize(json, ShapeRecordJson.Default.ShapeRecord));
        return record is { Format: Format, Shapes: { } all }
            ? all
            : throw new DaybookException(ErrorCode.Corrupted, "The shapes that another process has sent cannot be read.");
    }

    protected override void WriteResponse(RecordEncoder encoder, IReadOnlyList<RecordedShape> response) =>
        encoder.WriteText(JsonSerializer.Serialize(new ShapeRecord(Format, response), ShapeRecordJson.Default.ShapeRecord));
}
