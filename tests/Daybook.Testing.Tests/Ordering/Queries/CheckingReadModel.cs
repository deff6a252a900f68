using System.Runtime.CompilerServices;
using Daybook.Projections;
using Daybook.Testing.Clusters;
using Daybook.Testing.Tests.Lives;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Checks the checkpoints in the statement that reads the documents, as a read model in PostgreSQL does. It also commits
/// <see cref="ClusterBug.JoinedRound"/> and <see cref="ClusterBug.UncheckedRead"/>.</summary>
internal sealed class CheckingReadModel<TDocument>(
    RemoteSink sink, LossySink database, IDocumentProjection<TDocument> projection, ClusterBug bug) : IReadModel<TDocument>, IGatedReadModel
    where TDocument : class
{
    private readonly LossyReadModel<TDocument> _documents = new(database, projection);
    private Task<JournalOffset[]>? _passing;

    public IReadGate? Gate { get; set; }

    public ValueTask<TDocument?> GetAsync(string key, CancellationToken token = default) =>
        ReadAsync(documents => documents.GetAsync(key, token), token);

    public ValueTask<IReadOnlyDictionary<string, TDocument>> GetManyAsync(IReadOnlyCollection<string> keys, CancellationToken token) =>
        ReadAsync(documents => documents.GetManyAsync(keys, token), token);

    public async IAsyncEnumerable<KeyValuePair<string, TDocument>> QueryAsync(
        string? from, bool descending, int limit, [EnumeratorCancellation] CancellationToken token)
    {
        foreach (var found in await ReadAsync(documents => documents.QueryAsync(from, descending, limit, token).ToListAsync(token), token))
            yield return found;
    }

    private async ValueTask<T> ReadAsync<T>(Func<IReadModel<TDocument>, ValueTask<T>> read, CancellationToken token)
    {
        for (var reads = 0; ; reads++)
        {
            var needed = await PassAsync(reads, token);
            var (isBehind, result) = await sink.CallAsync(async () => (IsBehind(needed), await read(_documents)), token);
            if (!isBehind || bug == ClusterBug.UncheckedRead)
                return result;
        }
    }

    /// <summary>Each caller needs a task of its own to stay on the simulation's thread.</summary>
    private Task<JournalOffset[]> PassAsync(int reads, CancellationToken token)
    {
        if (bug != ClusterBug.JoinedRound || _passing is not { IsCompleted: false })
            _passing = Gate!.PassAsync(reads, token).AsTask();
        return _passing.ContinueWith(passed => passed, token, TaskContinuationOptions.ExecuteSynchronously, TaskScheduler.Default).Unwrap();
    }

    private bool IsBehind(JournalOffset[] needed) => needed.Index().Any(each =>
        database.Now.Checkpoints.GetValueOrDefault((_documents.Projection, new PartitionId(each.Index))).Next < each.Item);
}
