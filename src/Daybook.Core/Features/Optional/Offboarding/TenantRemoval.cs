using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Removes a deleted tenant from one partition. All owners refuse its commands by then, and none is in flight.</summary>
internal sealed class TenantRemoval : Removal
{
    private readonly OffboardingBook _book;
    private readonly TenantDeleted _notice;
    private readonly RemovalContext _context;
    private readonly TenantScope _scope;
    private readonly TenantEditor _editor;
    private bool _isAnnounced;

    public TenantRemoval(OffboardingBook book, TenantDeleted notice, RemovalContext context, bool force)
    {
        (_book, _notice, _context, _scope) = (book, notice, context, TenantScope.Named(notice.Tenant));
        _editor = new TenantEditor(_scope, new EngineMentions(book.Book.Models.Now.Codec, notice).Replace);
        Scope = new(RemovalKind.Tenant, [], notice.Tenant) { Force = force };
    }

    public override RemovalScope Scope { get; }

    public override async ValueTask BeginAsync(CancellationToken cancellationToken)
    {
        var owner = _context.Owner;
        await _book.Records.RefreshAsync(_book.Closed, cancellationToken).ConfigureAwait(false);
        if (!_isAnnounced)
            await _book.Consumers.NotifyAsync(owner.Id, _notice, cancellationToken).ConfigureAwait(false);
        _isAnnounced = true;
        await RecoveryPointRenewal.RunAsync(_context.Host, owner, cancellationToken).ConfigureAwait(false);
    }

    public override bool TryEdit(in JournalRecord record, RecordEncoder edited) => _editor.TryEdit(record.Kind, record.Body, edited);

    public override HeadEdit EditHead(ReadOnlySpan<byte> stream) => _editor.Has(stream) ? HeadEdit.Drop : HeadEdit.Keep;

    public override bool Deletes(StreamId stream) => _scope.Contains(stream);

    /// <summary>A notice such as <see cref="DataSubjectForgotten"/> names the tenant only in its metadata.</summary>
    public override bool Deletes(RecordedEvent recorded) =>
        Deletes(recorded.Stream) || (EngineEvents.IsPartitionStream(recorded.Stream) && recorded.Metadata.Tenant == _notice.Tenant);

    public override ValueTask<List<TimerRow>> EditAsync(List<TimerRow> timers, CancellationToken cancellationToken) =>
        new(timers.FindAll(row => row.Command?.Scope() == _notice.Tenant).ConvertAll(row => row with { Command = null }));

    /// <summary>A consumer of an event outside tenants may have entered this one.</summary>
    public override string EditError(StreamId stream, long version, string error) =>
        TenantScope.Of(stream).IsNone ? ErasedErrors.Text : error;

    public override async ValueTask EndAsync(CancellationToken cancellationToken) =>
        await new TenantLeftovers(_book, _scope).RemoveAsync(cancellationToken).ConfigureAwait(false);
}
