using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Scheduling;

namespace Daybook.Core.Features;

/// <summary>Removes a deleted tenant from one partition. All owners refuse its commands by then, and none is in flight.</summary>
internal sealed class TenantRemoval : Removal
{
    private const int MostLooks = 15;

    private static readonly Backoff s_pauses = new(TimeSpan.FromMilliseconds(5), TimeSpan.FromSeconds(5));

    private readonly OffboardingBook _book;
    private readonly TenantDeleted _notice;
    private readonly RemovalContext _context;
    private readonly TenantScope _scope;
    private readonly TenantEditor _editor;
    private bool _isAnnounced;

    public TenantRemoval(OffboardingBook book, TenantDeleted notice, RemovalContext context)
    {
        (_book, _notice, _context, _scope) = (book, notice, context, TenantScope.Named(notice.Tenant));
        _editor = new TenantEditor(_scope, new EngineMentions(book.Book.Models.Now.Codec, notice).Replace);
    }

    public override bool DeletesTenant => true;

    public override async ValueTask BeginAsync(CancellationToken cancellationToken)
    {
        var owner = _context.Owner;
        await _book.Records.RefreshAsync(_book.Closed, cancellationToken).ConfigureAwait(false);
        if (!_isAnnounced)
            await _book.Consumers.NotifyAsync(owner.Id, _notice, cancellationToken).ConfigureAwait(false);
        _isAnnounced = true;
        _book.Consumers.Unpark(owner.Id);
        await RenewRecoveryPointAsync(owner, cancellationToken).ConfigureAwait(false);
    }

    public override bool TryEdit(in JournalRecord record, RecordEncoder edited) => _editor.TryEdit(record.Kind, record.Body, edited);

    public override HeadEdit EditHead(ReadOnlySpan<byte> stream) => _editor.Has(stream) ? HeadEdit.Drop : HeadEdit.Keep;

    public override ValueTask<byte[]?> EditAsync(StreamId stream, byte[] json, CancellationToken cancellationToken) =>
        new(_scope.Contains(stream) ? null : json);

    public override async ValueTask EndAsync(CancellationToken cancellationToken)
    {
        var owner = _context.Owner;
        _book.Consumers.Unpark(owner.Id);
        await _book.Consumers.EndTimersAsync(owner, _scope, cancellationToken).ConfigureAwait(false);
        await _book.Consumers.DeleteLettersAsync(owner.Id, _scope, cancellationToken).ConfigureAwait(false);
        await new TenantLeftovers(_book, _scope).RemoveAsync(cancellationToken).ConfigureAwait(false);
    }

    /// <summary>An earlier recovery point may name the tenant's streams. A new one does not, and it flushes their heads to the runs, where
    /// the removal drops them.</summary>
    private async ValueTask RenewRecoveryPointAsync(PartitionOwner owner, CancellationToken cancellationToken)
    {
        var head = owner.Feed.Head;
        owner.DemandRecoveryPoint();
        for (var looks = 1; owner.Journal.Manifest.RecoveryPoint is not { Heads: not null } point || point.Offset < head; looks++)
        {
            if (looks > MostLooks)
                throw new DaybookException(ErrorCode.Unavailable, $"Partition {owner.Id} has not written a recovery point yet.");
            await _book.PauseAsync(s_pauses.After(looks), cancellationToken).ConfigureAwait(false);
        }
    }
}
