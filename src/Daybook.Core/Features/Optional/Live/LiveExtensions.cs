using System.Runtime.CompilerServices;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Daybook.Core.Consumers;
using Daybook.Core.Features;
using Daybook.Projections.Queries;

namespace Daybook.Projections;

/// <summary>Extension methods for live results: a read of a read model that is repeated when its result may have changed.</summary>
public static class LiveExtensions
{
    /// <summary>Returns a document now, and again whenever it has changed. It is null while no document has the key.</summary>
    /// <remarks>
    /// It works in every process of the book, in the tenant's scope of this call, and reads nothing while idle. A slow loop gets the latest
    /// value, and misses those in between. It ends without an error when the book's host begins to stop.
    /// </remarks>
    /// <param name="model">A read model as the book or its container supplies it.</param>
    /// <param name="key">The document's key.</param>
    /// <param name="cancellationToken">Stops watching.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>: the process has <see cref="ProjectionOptions.MaxWatchers"/>
    /// watchers. <see cref="ErrorCode.InvalidArgument"/>: the read model is a wrapper. Otherwise it fails when a read does.</exception>
    /// <example>
    /// <code>
    /// await foreach (var balance in balances.WatchAsync("account/alice", cancellationToken))
    ///     Console.WriteLine(balance?.Amount);
    /// </code>
    /// </example>
    public static IAsyncEnumerable<TDocument?> WatchAsync<TDocument>(
        this IReadModel<TDocument> model, string key, CancellationToken cancellationToken = default)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(key);
        return WatchAsync(Pinned(model), key, (documents, token) => documents.GetAsync(key, token), cancellationToken);
    }

    /// <summary>Returns the result of a query now, and again when a document has changed it.</summary>
    /// <remarks>
    /// It behaves like the watch of one document. A result that equals the last one is left out. Documents and pages are compared by their
    /// content, and other results with <see cref="object.Equals(object)"/>.
    /// </remarks>
    /// <param name="model">A read model as the book or its container supplies it.</param>
    /// <param name="query">Reads from the read model that it is given, and perhaps from others, as a join does. Only changes of read
    /// models repeat it.</param>
    /// <param name="cancellationToken">Stops watching.</param>
    /// <inheritdoc cref="WatchAsync{TDocument}(IReadModel{TDocument}, string, CancellationToken)" path="/exception"/>
    /// <example>
    /// <code>
    /// var counts = orders.WatchAsync((all, token) => all.Query().Where(o => o.IsOpen).CountAsync(token), cancellationToken);
    /// </code>
    /// </example>
    public static IAsyncEnumerable<TResult> WatchAsync<TDocument, TResult>(this IReadModel<TDocument> model,
        Func<IReadModel<TDocument>, CancellationToken, ValueTask<TResult>> query, CancellationToken cancellationToken = default)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(query);
        return WatchAsync(Pinned(model), key: null, query, cancellationToken);
    }

    private static InjectedReadModel<TDocument> Pinned<TDocument>(IReadModel<TDocument> model)
        where TDocument : class
    {
        ArgumentNullException.ThrowIfNull(model);
        return (((model as AmbientReadModel<TDocument>)?.Injected ?? model) as InjectedReadModel<TDocument>)?.InCurrentScope()
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                $"{model.GetType().Name} is not a book's own read model, so it cannot tell when {typeof(TDocument).Name} changes. Call " +
                "WatchAsync on the IReadModel that the book or its container supplies, and use your wrapper inside the query.");
    }

    private static async IAsyncEnumerable<TResult> WatchAsync<TDocument, TResult>(InjectedReadModel<TDocument> model, string? key,
        Func<IReadModel<TDocument>, CancellationToken, ValueTask<TResult>> query,
        [EnumeratorCancellation] CancellationToken cancellationToken)
        where TDocument : class
    {
        await foreach (var result in HostStop.UntilAsync(RepeatAsync, model.Models.Store, cancellationToken).ConfigureAwait(false))
            yield return result;

        async IAsyncEnumerable<TResult> RepeatAsync([EnumeratorCancellation] CancellationToken token)
        {
            var opened = await model.OpenedAsync(token).ConfigureAwait(false);
            var json = (opened as IQueryableReadModel<TDocument>)?.Json ?? DocumentJson.Default;
            using var watcher = Watchers.Of(model.Models).Add(typeof(TDocument), Topic.OfWatch(model.Scope, key));
            var trail = new ReadTrail(model.SourceIn(model.Scope));
            for (object? last = watcher; ;)
            {
                var result = await watcher.NextAsync(ending => trail.RunAsync(() => query(model, ending)), token).ConfigureAwait(false);
                if (trail.TakeNew() is [_, ..] others)
                {
                    Array.ForEach(others, watcher.Follow); // they may have changed since the read, so it is repeated
                    continue;
                }
                var content = ContentOf<TDocument>(result, json);
                if (!Equals(content, last))
                    yield return result;
                last = content;
            }
        }
    }

    /// <summary>Equal for equal results. Only documents are known to be whole in JSON, and equal cursors can differ in text.</summary>
    private static object? ContentOf<TDocument>(object? result, JsonSerializerOptions json)
        where TDocument : class
    {
        return result switch
        {
            TDocument document => HashOf([new("", document)]),
            DocumentPage<TDocument> page => (HashOf(page.Items), page.Next is null),
            NumberedPage<TDocument> page => (HashOf(page.Items), page with { Items = [] }),
            _ => result,
        };

        string HashOf(IEnumerable<KeyValuePair<string, TDocument>> documents)
        {
            using var hash = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
            foreach (var (key, document) in documents)
            {
                hash.AppendData(Encoding.UTF8.GetBytes($"\0{key}\0"));
                hash.AppendData(JsonSerializer.SerializeToUtf8Bytes(document, json.GetTypeInfo(typeof(TDocument))));
            }
            return Convert.ToHexString(hash.GetHashAndReset());
        }
    }
}
