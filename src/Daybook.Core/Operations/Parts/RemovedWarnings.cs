using System.Text.Json.Nodes;
using Daybook.Coordination;
using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>
/// The <see cref="RecentFailures"/> of all processes, which may quote removed data. A removal cannot call clients and standbys, so it
/// leaves a mark with its time, and each process looks for a new mark before it shows its warnings.
/// </summary>
internal sealed class RemovedWarnings(Book book) : IDataPlace
{
    private static readonly FeatureRecord s_record = new("removal-mark", isCopied: false);

    private volatile string? _local;

    public ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, CancellationToken cancellationToken)
    {
        _local = NewMark();
        return default;
    }

    public async ValueTask FinishAsync(CancellationToken cancellationToken)
    {
        var mark = _local = NewMark();
        if (book.Level.Value >= BookLevels.V07)
            await s_record.ChangeAsync(book.Storage.Value!, _ => new JsonObject { ["mark"] = mark }, cancellationToken)
                .ConfigureAwait(false);
    }

    /// <summary>The last mark of this process, and that of the book.</summary>
    public async ValueTask<string[]> ReadAsync(CancellationToken cancellationToken)
    {
        var stored = book.Storage.Value is { } storage ? await s_record.ReadAsync(storage, cancellationToken).ConfigureAwait(false) : null;
        return [.. new[] { _local, (string?)stored?["mark"] }.OfType<string>()];
    }

    /// <summary>The UTC ticks, and an id that tells two removals at one time apart.</summary>
    private string NewMark() => FormattableString.Invariant($"{book.Time.GetUtcNow().UtcTicks}/{book.Scheduler.NewId():N}");
}

/// <inheritdoc cref="RemovedWarnings.ReadAsync"/>
internal sealed class RemovalMarksQuery(PartitionId partition) : JsonRpc<string[]>(Number, partition, PartsJson.Default.StringArray)
{
    public const RpcKind Number = (RpcKind)141;

    public override bool Writes => false;

    public static RemovalMarksQuery Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()));

    public override ValueTask<string[]> ExecuteAsync(LocalPartitionClient owner, CancellationToken cancellationToken) =>
        owner.Features.Get<RemovedWarnings>().ReadAsync(cancellationToken);
}
