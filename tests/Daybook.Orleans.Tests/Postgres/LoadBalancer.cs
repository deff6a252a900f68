using System.Net;
using System.Net.Http.Json;
using System.Text.Json;
using Daybook.Orleans.Silo;

namespace Daybook.Orleans.Tests.Postgres;

/// <summary>The book as clients outside of the replicas see it: each request goes to the next <see cref="StormReplica"/>.</summary>
internal sealed class LoadBalancer(int[] ports) : IDaybook, IDisposable
{
    private readonly HttpClient _http = new(new SocketsHttpHandler { UseProxy = false });
    private int _requests;

    /// <summary>A replica in this process. Once it is set, it gets all requests, including those that have no route.</summary>
    public IDaybook? Local { get; set; }

    public IEventStore Streams => Local!.Streams;

    public ValueTask<Outcome> SendAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions? options = null, CancellationToken cancellationToken = default)
        where TCommand : notnull => Local?.SendAsync(command, id, options, cancellationToken)
        ?? AskAsync<Outcome>(replica => _http.PostAsJsonAsync($"{replica}/{typeof(TCommand).Name}/{id.Value}", command, cancellationToken));

    public async ValueTask<Aggregate<TState>> ReadAsync<TState>(
        object key, StreamVersion? at = null, CancellationToken cancellationToken = default)
        where TState : class
    {
        if (Local is { } local)
            return await local.ReadAsync<TState>(key, at, cancellationToken);
        var list = await AskAsync<ListEnd>(replica => _http.GetAsync(new Uri($"{replica}/lists/{key}"), cancellationToken));
        return new(StreamId.For("list", $"{key}"), new StreamVersion(list.Count), (TState)(object)list);
    }

    public async ValueTask<IReadOnlyList<Aggregate<object>>> ReadTogetherAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, CancellationToken cancellationToken = default)
    {
        if (Local is { } local)
            return await local.ReadTogetherAsync(aggregates, cancellationToken);
        var query = string.Join('&', aggregates.Select(pot => $"key={pot.Key}"));
        var pots = await AskAsync<Pot?[]>(replica => _http.GetAsync(new Uri($"{replica}/pots?{query}"), cancellationToken));
        return [.. aggregates.Zip(pots,
            (named, pot) => new Aggregate<object>(StreamId.For("pot", $"{named.Key}"), new StreamVersion(pot?.Changes ?? 0), pot))];
    }

    public ValueTask<IReadOnlyList<Position>> PositionsOfAsync(Outcome.Accepted accepted, CancellationToken cancellationToken = default) =>
        Local!.PositionsOfAsync(accepted, cancellationToken);

    public ValueTask<JournalOffset> TruncateAsync(
        PartitionId partition, JournalOffset before, CancellationToken cancellationToken = default) =>
        Local!.TruncateAsync(partition, before, cancellationToken);

    public void Dispose() => _http.Dispose();

    private async ValueTask<T> AskAsync<T>(Func<string, Task<HttpResponseMessage>> send)
    {
        try
        {
            using var response = await send($"http://127.0.0.1:{ports[Interlocked.Increment(ref _requests) % ports.Length]}");
            var body = await response.Content.ReadAsStringAsync();
            return response.StatusCode switch
            {
                HttpStatusCode.OK => JsonSerializer.Deserialize<T>(body, JsonSerializerOptions.Web)!,
                HttpStatusCode.InternalServerError => throw new DaybookException(Enum.Parse<ErrorCode>(body.Split(' ')[0]), body),
                HttpStatusCode.ServiceUnavailable or HttpStatusCode.RequestTimeout => throw Unavailable(body),
                var status => throw new InvalidOperationException($"A replica answered {status}: {body}"),
            };
        }
        catch (Exception e) when (e is HttpRequestException or IOException or System.Net.Sockets.SocketException or TaskCanceledException)
        {
            throw Unavailable(e.Message);
        }
    }

    private static DaybookException Unavailable(string reason) => new(ErrorCode.Unavailable, reason);
}
