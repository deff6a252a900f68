using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>Loads what a request needs of a cold stream: its head from the index, and its state from there or from the journal.</summary>
/// <param name="heads">Has the index.</param>
/// <param name="streams">Folds events.</param>
/// <param name="services">What the partitions share.</param>
/// <param name="ended">Cancelled with the ownership.</param>
internal sealed class StateLoader(HeadWorker heads, EventStreamReader streams, PartitionServices services, CancellationToken ended)
{
    /// <summary>Runs beside the caller. Never throws.</summary>
    public async Task<StateLoaded> LoadAsync(StateLoad load)
    {
        try
        {
            return (StateLoaded)(await FoldWatch.RunAsync(
                services.Scheduler, services.Time, services.Limits.HandlerTimeout, watch => LoadAsync(load, watch)).ConfigureAwait(false))!;
        }
        catch (Exception e)
        {
            return new StateLoaded(load.Head, load.Model, null, e as DaybookException
                ?? new DaybookException(ErrorCode.StoreFailed, $"The stream '{load.Head.Name}' cannot be read: {ExceptionText.Of(e)}", e));
        }
    }

    private async ValueTask<object?> LoadAsync(StateLoad load, FoldWatch watch)
    {
        var (name, model) = (load.Head.Name, load.Model);
        var mayBeInline = model is not null && InlineStates.Suit(model, services.Limits);
        var found = load.Known.IsComplete && !(mayBeInline && heads.Indexer.Open.Current.MayContain(name)) ? default
            : await heads.FindAsync(name, ended).ConfigureAwait(false);
        var view = load.Known.Over(found).View;
        if (model is null || view.Version == 0)
            return new StateLoaded(load.Head, model, null, null) { Found = found };
        if (mayBeInline && found.State is { } inline && model.Trusts(inline.Fingerprint) && inline.Version >= view.SnapshotVersion)
            view = view with { Inline = inline };
        var state = await streams.FoldAsync(name, view, model, view.Version, ended, watch).ConfigureAwait(false);
        return new StateLoaded(load.Head, model, state, null)
        {
            Found = found, IsWorthStoring = mayBeInline && view.Version - (view.Inline?.Version ?? 0) > 1,
        };
    }
}
