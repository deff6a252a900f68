using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>The numbers of removals, and the last one that each build has followed. Below level 0.7.0, both are kept in memory only, so a
/// restart repeats the refolds of unfinished orders. Not thread-safe.</summary>
internal sealed class RemovalRegister(RemovalHost host, bool isStored)
{
    private readonly Dictionary<(ProjectionId Projection, int Build), long> _followed = [];

    public bool IsStored => isStored;

    /// <summary>As of the last <see cref="RefreshAsync"/>.</summary>
    public RemovalNumbers Numbers { get; private set; } = RemovalNumbers.None;

    public RemovalHistory History { get; } = new();

    /// <summary>Reads the numbers, and adds the orders that have none.</summary>
    public async ValueTask RefreshAsync(List<FollowedOrder> orders, CancellationToken cancellationToken)
    {
        var coordinator = host.Storage.Value!.Coordinator;
        var added = orders.FindAll(order => order.Number == 0);
        var former = Numbers;
        var beforeAdding = former;
        Numbers = !isStored ? Add(Numbers)
            : added.Count > 0 ? await RemovalNumbers.ChangeAsync(coordinator, Add, cancellationToken).ConfigureAwait(false)
            : await RemovalNumbers.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false);
        added.ForEach(order => order.Number = Numbers.Last);
        History.Note(former, beforeAdding, orders);
        History.Note(beforeAdding, Numbers, orders);

        RemovalNumbers Add(RemovalNumbers found)
        {
            beforeAdding = found;
            return found.With(added.Select(order => (order.Token, order.Changes)), host.Services.Time.GetUtcNow());
        }
    }

    /// <summary>The last removal that a build has followed, given what its sink has stored.</summary>
    public long FollowedBy(ProjectionId projection, int build, long stored) =>
        isStored ? stored : _followed.GetValueOrDefault((projection, build));

    /// <summary>Notes a build that was just ordered. Its first claim stores the same in its sink.</summary>
    public void NoteNew(ProjectionId projection, int build) => _followed[(projection, build)] = Numbers.Last;

    /// <summary>Records that a build has followed all of <see cref="Numbers"/>, and makes its refold durable.</summary>
    public async ValueTask SaveAsync(IRefoldWriter writer, CancellationToken cancellationToken)
    {
        if (isStored)
            await writer.SaveLastRemovalAsync(Numbers.Last, onlyIfNew: false, cancellationToken).ConfigureAwait(false);
        await writer.FlushAsync(cancellationToken).ConfigureAwait(false);
        NoteNew(writer.Projection, writer.Build);
    }
}
