using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;
using Daybook.Reactions;

namespace Daybook;

/// <summary>Reads several aggregates at one moment: finds their streams, and asks for each of them once.</summary>
/// <param name="models">Knows the state types.</param>
/// <param name="partitions">Where the read goes.</param>
/// <param name="keys">Finds the streams of keys.</param>
/// <param name="maxStreams">The most aggregates that a read may name.</param>
internal sealed class MomentReads(CurrentModel models, IPartitionClient partitions, KeyedStreams keys, int maxStreams)
{
    /// <inheritdoc cref="IDaybook.ReadTogetherAsync"/>
    public async ValueTask<IReadOnlyList<Aggregate<object>>> ReadAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, CancellationToken cancellationToken, TenantScope scope = default)
    {
        var named = await TargetsAsync(aggregates, scope, cancellationToken).ConfigureAwait(false);
        var states = await ReadEachOnceAsync(named, targets => partitions.ReadStatesAsync(targets, cancellationToken))
            .ConfigureAwait(false);
        return [.. named.Zip(states, (target, found) => Result(target, found.Version, found.State, scope))];
    }

    /// <inheritdoc cref="IDaybook.QueryAsync"/>
    public async ValueTask<TResult> QueryAsync<TResult>(object query, TenantScope scope, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(query);
        cancellationToken.ThrowIfCancellationRequested();
        var model = models.Now;
        var request = SentCommand.OfQuery(model, query).Request(new CommandId(Guid.AllBitsSet), scope.Qualify(CommandOptions.None), 0);
        var form = request.Binding!.Result!;
        if (!form.Type.IsAssignableTo(typeof(TResult)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The query '{request.Name}' returns '{form.Type}', not '{typeof(TResult)}'. Change the type argument.");
        if (request.HasTwoSpellings)
            await keys.RespellAsync(request).ConfigureAwait(false);
        RequestCheck.Targets(request, Math.Max(maxStreams, AggregateLookup.MaxQueryStreams));
        var sent = new QueryRpc(new WriteRpc(partitions.Map.Of(request.First.Stream), request, model));
        var result = await partitions.QueryAsync(sent, cancellationToken).ConfigureAwait(false);
        return result is null ? default! : (TResult)form.Read(result);
    }

    public static Aggregate<object> Result(in Target target, long version, object? state, TenantScope scope)
    {
        CurrentReaction.NoteRead(target, state);
        return new(scope.Local(target.Stream), new StreamVersion(version), state);
    }

    public async ValueTask<Target[]> TargetsAsync(
        IReadOnlyList<(Type State, object Key)> aggregates, TenantScope scope, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(aggregates);
        cancellationToken.ThrowIfCancellationRequested();
        var (model, named) = (models.Now, new Target[aggregates.Count]);
        for (var i = 0; i < named.Length; i++)
        {
            var (type, key) = aggregates[i];
            var aggregate = model.Aggregate(type ?? throw new ArgumentException($"Item {i} has no state type.", nameof(aggregates)));
            var stream = await keys.OfAsync(aggregate, key, scope, cancellationToken).ConfigureAwait(false);
            named[i] = new Target(stream, aggregate, Required: false);
        }
        return named;
    }

    public async ValueTask<T[]> ReadEachOnceAsync<T>(Target[] named, Func<Target[], ValueTask<T[]>> read)
    {
        if (named is [])
            return [];
        var (targets, places) = Distinct(named);
        if (targets.Length > maxStreams)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The read names {targets.Length} aggregates; at most {maxStreams} are allowed (option " +
                $"{nameof(DaybookOptions.MaxStreamsPerTransaction)}). For a report over many aggregates, use a projection.");
        var found = await read(targets).ConfigureAwait(false);
        return places is null ? found : Array.ConvertAll(places, place => found[place]);
    }

    /// <returns>Each aggregate once, and the index there of each named one; null if the two lists are the same.</returns>
    private static (Target[] Targets, int[]? Places) Distinct(Target[] named)
    {
        if (RequestCheck.Doubled(named) is null)
            return (named, null);
        var (known, places, targets) = (new Dictionary<StreamId, int>(), new int[named.Length], new List<Target>());
        for (var i = 0; i < named.Length; i++)
        {
            if (known.TryAdd(named[i].Stream, targets.Count))
                targets.Add(named[i]);
            places[i] = known[named[i].Stream];
        }
        return ([.. targets], places);
    }
}

/// <summary>The feature behind <see cref="IDaybook.ReadTogetherAsOfAsync"/>.</summary>
internal interface IAsOfReads
{
    ValueTask<IReadOnlyList<Aggregate<object>>> ReadAsync(BookClient client,
        IReadOnlyList<(Type State, object Key)> aggregates, DateTimeOffset time, TenantScope scope, CancellationToken cancellationToken);
}
