using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Operations;

internal abstract partial class BookOperations
{
    /// <summary>The versions and states of aggregates as of one time. Other parameters are as for <see cref="StatesAsync"/>.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one of them does not exist even now.</exception>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    public async Task<(long Version, JsonElement State)[]> StatesAsOfAsync(
        StreamId[] streams, DateTimeOffset time, string? application, Func<string, Assembly> load, Action<string> warn,
        CancellationToken cancellationToken) =>
        [.. (await AsOfAsync(streams, time, application, load, warn, cancellationToken).ConfigureAwait(false)).Aggregates
            .Select(row => (row.Version, JsonElement.Parse(row.State ?? "null")))];

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    protected abstract Task<AsOfReport> AsOfAsync(
        StreamId[] streams, DateTimeOffset time, string? application, Func<string, Assembly> load, Action<string> warn,
        CancellationToken cancellationToken);
}

internal sealed partial class StoredOperations
{
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    protected override async Task<AsOfReport> AsOfAsync(
        StreamId[] streams, DateTimeOffset time, string? application, Func<string, Assembly> load, Action<string> warn,
        CancellationToken cancellationToken)
    {
        var path = PathOf(application);
        var reader = new StoredAsOf(_source, await book.ReadMapAsync(cancellationToken).ConfigureAwait(false));
        var partitions = await reader.ReplayAsync(streams, cancellationToken).ConfigureAwait(false);
        var (folded, warned) = (new (StoredPartition, StreamView, AggregateModel)[streams.Length], new HashSet<string>());
        foreach (var together in Enumerable.Range(0, streams.Length).GroupBy(i => partitions[i]))
        {
            var code = ApplicationModel.Load(path, load, new StoredKeys(book, together.Key, keys));
            foreach (var i in together)
            {
                var (view, model, warnings) = await code.FindAsync(book, together.Key, streams[i], cancellationToken).ConfigureAwait(false);
                folded[i] = (together.Key!, view, model);
                foreach (var warning in warnings.Where(warned.Add))
                    warn(warning);
            }
        }
        return await reader.ReadAsync(streams, folded, time, cancellationToken).ConfigureAwait(false);
    }
}

internal sealed partial class NodeOperations
{
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    protected override Task<AsOfReport> AsOfAsync(
        StreamId[] streams, DateTimeOffset time, string? application, Func<string, Assembly> load, Action<string> warn,
        CancellationToken cancellationToken) =>
        RunAsync(AsOfQuery.States, [("streams", string.Join('\n', streams)), ("time", $"{time:O}")], cancellationToken);
}
