using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Operations;

/// <summary>The memory account of the node that is asked.</summary>
/// <param name="Budget">In bytes; null in a client of silos, which has no account.</param>
/// <param name="WorkingShare">The part of it that batches, buffers and queues share.</param>
/// <param name="Holders">Who holds what.</param>
internal sealed record MemoryReport(long? Budget, long? WorkingShare, IReadOnlyList<MemoryUse> Holders)
{
    public static Query<MemoryReport> All { get; } = Query.OfRunningBook(
        "api/memory", MemoryJson.Default.MemoryReport, (book, _, _) => Task.FromResult(Of(book.Local?.Engine.Plan.Account)));

    private static MemoryReport Of(MemoryAccount? account) => new(account?.Budget, account?.WorkingBytes, account?.Snapshot() ?? []);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(MemoryReport))]
internal sealed partial class MemoryJson : JsonSerializerContext;
