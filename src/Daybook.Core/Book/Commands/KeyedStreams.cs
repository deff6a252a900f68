using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Rpc;

namespace Daybook;

/// <summary>Finds the streams of keys, which the two namings may spell differently
/// (docs/design/compatibility.md#key-naming-and-older-models).</summary>
/// <param name="models">Remembers the naming of the book.</param>
/// <param name="partitions">Knows that naming, and which streams exist.</param>
internal sealed class KeyedStreams(CurrentModel models, IPartitionClient partitions)
{
    /// <summary>The stream of a key.</summary>
    /// <exception cref="DaybookException">It is invalid, or may mean two streams (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public async ValueTask<StreamId> OfAsync(AggregateModel aggregate, object key, TenantScope scope, CancellationToken cancellationToken)
    {
        var exact = Under(KeyNaming.Exact);
        var preview = KeyText.HasTwoSpellings(key) ? Under(KeyNaming.Preview) : exact;
        if (exact.Stream == preview.Stream)
            return exact.Stream;
        var naming = await NamingAsync(exact.Stream, cancellationToken).ConfigureAwait(false);
        return (await ChooseAsync(naming, exact, preview, cancellationToken).ConfigureAwait(false)).Stream;

        Target Under(KeyNaming spelling) => new Target(aggregate.StreamOf(KeyText.Of(key, spelling)), aggregate, false).In(scope);
    }

    /// <summary>Makes a command name the streams that its keys have in this book.</summary>
    /// <exception cref="DaybookException">A key may mean two streams (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public async ValueTask RespellAsync(WriteRequest request)
    {
        var naming = await NamingAsync(request.First.Stream, CancellationToken.None).ConfigureAwait(false);
        if (naming is { IsMixed: false, Chosen: KeyNaming.Exact })
            return;
        var (exact, preview) = (request.All ?? [request.First], request.TargetsUnder(KeyNaming.Preview));
        var chosen = new Target[exact.Length];
        for (var i = 0; i < chosen.Length; i++)
            chosen[i] = await ChooseAsync(naming, exact[i], preview[i], CancellationToken.None).ConfigureAwait(false);
        var other = chosen[0].Stream == exact[0].Stream ? preview : exact;
        request.Respell(naming.IsMixed && await WasSentToAsync(other[0].Stream, chosen[0].Stream, request.Id).ConfigureAwait(false)
            ? other : chosen);
    }

    /// <summary>A retry must go to the partition that remembers its id, even if the key names another stream now.</summary>
    private async ValueTask<bool> WasSentToAsync(StreamId other, StreamId chosen, CommandId id) =>
        partitions.Map.Of(other) is var partition && partition != partitions.Map.Of(chosen)
        && await partitions.OutcomeOfAsync(partition, id, CancellationToken.None).ConfigureAwait(false) is not null;

    private async ValueTask<BookNaming> NamingAsync(StreamId near, CancellationToken cancellationToken) =>
        models.Naming ??= await partitions.NamingAsync(partitions.Map.Of(near), cancellationToken).ConfigureAwait(false);

    private async ValueTask<Target> ChooseAsync(BookNaming naming, Target exact, Target preview, CancellationToken cancellationToken)
    {
        var chosen = !naming.IsMixed || exact.Stream == preview.Stream ? naming.Default : naming.Choose(
            exact, await ExistsAsync(exact, cancellationToken).ConfigureAwait(false),
            preview, await ExistsAsync(preview, cancellationToken).ConfigureAwait(false));
        return chosen == KeyNaming.Exact ? exact : preview;
    }

    private async ValueTask<bool> ExistsAsync(Target target, CancellationToken cancellationToken) =>
        (await partitions.ReadStateAsync(target.Stream, target.Model, null, cancellationToken).ConfigureAwait(false)).Version.Value > 0;
}
