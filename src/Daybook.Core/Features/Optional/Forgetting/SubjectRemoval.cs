using Daybook.Core.Common;
using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Forgets a subject in one partition. The caller erases the key too, so this usually finds that done.</summary>
internal sealed class SubjectRemoval : Removal
{
    private readonly RemovalContext _context;
    private readonly SubjectErasure _erasure;
    private readonly StreamId _subject;
    private readonly Guid _order;

    public SubjectRemoval(RemovalOrder order, RemovalContext context, SubjectErasure erasure)
    {
        _context = context;
        _erasure = erasure;
        _subject = new StreamId(ForgettingPlan.Parse(order.Content).Subject);
        _order = order.Token;
        Scope = new(RemovalKind.Forgetting, [_subject.Value], Reserved.ScopeOf(_subject).Tenant) { Force = order.Force };
    }

    public override RemovalScope Scope { get; }

    public override bool EditsRecords => false;

    private ReservedKeys Reserved => _context.Host.Services.Models.Now.Codec.Reserved;

    /// <summary>If the tenant was deleted meanwhile, the key store and the notices must not get its name again.</summary>
    public override ValueTask BeginAsync(CancellationToken cancellationToken) => _context.Host.Services.Models.Tenants.IsDeleted(_subject)
        ? default
        : _erasure.EnsureAsync(_order, _subject, _context.Partition, cancellationToken);

    public override bool TryEdit(in JournalRecord record, RecordEncoder edited) => false;

    public override string EditError(StreamId stream, long version, string error) =>
        Reserved.ScopeOf(stream).Tenant is not { } tenant || tenant == Scope.Tenant ? ErasedErrors.Text : error;
}
