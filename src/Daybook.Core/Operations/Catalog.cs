using System.Diagnostics.CodeAnalysis;
using System.Runtime.CompilerServices;
using Daybook.Core.Rpc;

namespace Daybook.Core.Operations;

/// <summary>
/// Lists every query of an operator. The dashboard serves each at its route, and the tool finds it by its report type. A new query takes
/// three files: its own, with its report and any <see cref="RpcRequest{TResponse}"/> it needs; this one; and a command of the tool.
/// </summary>
internal static class Catalog
{
    public static IReadOnlyList<Query> Queries => field ??=
    [
        Overview.Summary,
        ProjectionRun.All,
        PauseList.All,
        PendingRewind.All,
        DocumentReport.ByKey,
        JobsReport.All,
        MemoryReport.All,
        PartitionQueries.List,
        PartitionQueries.Details,
        PartsReport.All,
        ReplicaWatch.Missing,
        ReplicaWatch.Fragments,
        StreamFinder.Search,
        StreamQueries.Categories,
        StreamQueries.Events,
        StreamQueries.State,
        DatedVersion.OfStream,
        RecordPage.OfStream,
        RecordPage.OfPartition,
        ExportedBook.Describe,
        SharePage.OfPartition,
        TrailSearch.Trail,
        TransactionsReport.InDoubt,
        LetterQueries.List,
        .. BookFeatures.All.OfType<IHasQueries>().SelectMany(feature => feature.Queries),
        UpgradeQuery.Status,
        SideEffectsReport.Status,
    ];

    /// <summary>The queries that run on the owner of a partition.</summary>
    [ModuleInitializer]
    [SuppressMessage("Usage", "CA2255", Justification = "A silo must decode these even if it never uses Operations itself.")]
    internal static void RegisterOwnerQueries()
    {
        OwnerQueries.Register(StatusQuery.Number, StatusQuery.Read);
        OwnerQueries.Register(JobsQuery.Number, JobsQuery.Read);
        OwnerQueries.Register(SubscriptionsQuery.Number, SubscriptionsQuery.Read);
        OwnerQueries.Register(SettledQuery.Number, SettledQuery.Read);
        OwnerQueries.Register(CursorKeyQuery.Number, CursorKeyQuery.Read);
        OwnerQueries.Register(AcceptQuery.Number, AcceptQuery.Read);
        OwnerQueries.Register(ResumeQuery.Number, ResumeQuery.Read);
        OwnerQueries.Register(ChangePauseQuery.Number, ChangePauseQuery.Read);
        OwnerQueries.Register(FollowPauseQuery.Number, FollowPauseQuery.Read);
        OwnerQueries.Register(ListPausesQuery.Number, ListPausesQuery.Read);
        OwnerQueries.Register(PreviewRewindQuery.Number, PreviewRewindQuery.Read);
        OwnerQueries.Register(RewindQuery.Number, RewindQuery.Read);
        OwnerQueries.Register(PendingRewindQuery.Number, PendingRewindQuery.Read);
        OwnerQueries.Register(DecisionsQuery.Number, DecisionsQuery.Read);
        OwnerQueries.Register(ShowDocumentQuery.Number, ShowDocumentQuery.Read);
        OwnerQueries.Register(LockWaitsQuery.Number, LockWaitsQuery.Read);
        OwnerQueries.Register(DeadLettersQuery.Number, DeadLettersQuery.Read);
        OwnerQueries.Register(ReplayLetterQuery.Number, ReplayLetterQuery.Read);
        OwnerQueries.Register(DropLetterQuery.Number, DropLetterQuery.Read);
        OwnerQueries.Register(ParkedLettersQuery.Number, ParkedLettersQuery.Read);
        OwnerQueries.Register(ParkedLetterQuery.Number, ParkedLetterQuery.Read);
        OwnerQueries.Register(ParkedNotesQuery.Number, ParkedNotesQuery.Read);
        OwnerQueries.Register(DropParkedQuery.Number, DropParkedQuery.Read);
    }
}
