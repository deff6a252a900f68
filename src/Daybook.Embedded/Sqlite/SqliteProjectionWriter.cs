using Daybook.Projections;
using Daybook.Scheduling;

namespace Daybook.Embedded.Sqlite;

/// <summary>One version of a projection in SQLite.</summary>
internal sealed class SqliteProjectionWriter<TDocument> : SqliteWriter, IRefoldWriter, IOriginWriter
    where TDocument : class
{
    private readonly Scheduler _scheduler;
    private readonly IComputedProjection? _computed;

    /// <summary>The batches of all partitions, which are folded together because they may change the same documents.</summary>
    private readonly SqliteGroups<Pending> _batches;

    internal SqliteProjectionWriter(
        SqliteDatabase database, ProjectionId id, IDocumentProjection<TDocument> projection, SqliteProjectionOptions options)
        : base(database, id)
    {
        Documents = new(Projection, projection, options);
        _computed = projection as IComputedProjection;
        if (_computed is not null && _computed.FormerVersion != id.Version)
        {
            var former = id with { Version = _computed.FormerVersion };
            Loan = new(id, new SqliteProjectionWriter<TDocument>(database, former, projection, options));
        }
        (_scheduler, _batches) = (options.Scheduler, new(WriteTogetherAsync, options.MaxGroup, options.Scheduler));
    }

    internal SqliteDocuments<TDocument> Documents { get; }

    internal SqliteIndexer<TDocument> Indexer => field ??= new(Database, Documents);

    public override async ValueTask<JournalOffset> StartAsync(PartitionId partition, Epoch epoch,
        CancellationToken cancellationToken = default)
    {
        var (next, isIndexing) = await Database.Writes.RunAsync(
            scope =>
            {
                if (IsLost(scope.Session))
                    Forget(scope.Session);
                SqliteSchema.CreateTable(scope.Session, Projection);
                SqliteContents.Check(scope.Session, Projection, Database.Path);
                Documents.Shapes.Admit(scope.Session);
                Documents.ReadOrigins(scope.Session);
                return (Checkpoints.Claim(scope.Session, partition, epoch), Indexer.Start(scope.Session));
            },
            cancellationToken).ConfigureAwait(false);
        if (isIndexing)
            Indexer.Continue();
        return next;
    }

    public override DocumentWeight? Weight => Documents.Weight;

    public override bool Ignores(ProjectedEvent projected) => !Documents.Concerns(projected);

    protected override async ValueTask WriteAsync(
        ProjectionBatch batch, AtomicBatch? atomic, Task gathered, CancellationToken cancellationToken)
    {
        await _batches.RunAsync(new Pending(batch, atomic, !gathered.IsCompleted), gathered, cancellationToken).ConfigureAwait(false);
        await ScrubAsync(batch, Documents.Concerns).ConfigureAwait(false);
    }

    public override async ValueTask CaughtUpAsync(PartitionId partition, Epoch epoch, CancellationToken cancellationToken = default)
    {
        var dropped = await Database.Writes.RunAsync(
            scope =>
            {
                Checkpoints.MarkCaughtUp(scope.Session, partition, epoch);
                return DropOutdated(scope.Session);
            },
            cancellationToken).ConfigureAwait(false);
        await Database.ScrubAsync(dropped > 0, rewrites: false).ConfigureAwait(false); // a rebuild is one way to remove personal data
    }

    public Refold NewRefold() => Documents.NewRefold(ReplaceAsync);

    public ValueTask StartOriginsAsync(CancellationToken cancellationToken) => Database.Writes.RunAsync(
        scope => SqliteOrigins.Add(scope.Session, Projection, Checkpoints.HasStarted(scope.Session) ? [] : [KeyOrigins.Start]),
        cancellationToken);

    public ValueTask AddOriginsAsync(IReadOnlyCollection<string> entries, CancellationToken cancellationToken)
    {
        ArgumentNullException.ThrowIfNull(entries);
        return Database.Writes.RunAsync(scope => SqliteOrigins.Add(scope.Session, Projection, entries), cancellationToken);
    }

    /// <summary>Makes the table for readers that come before the first start, and checks that they can read it.</summary>
    internal ValueTask CreateTableAsync(CancellationToken cancellationToken) =>
        Database.Writes.RunAsync(
            scope =>
            {
                if (IsLost(scope.Session))
                    throw SqliteErrors.Lost(Database.Path, Projection);
                SqliteSchema.CreateTable(scope.Session, Projection);
                Documents.Shapes.Check(scope.Session);
            },
            cancellationToken);

    internal override IReadOnlyList<string> Tables(SqliteSession session) => [Documents.Table];

    protected override void Compare(SqliteSession session) => Documents.Shapes.Check(session);

    /// <summary>The projection's code runs between transactions, so that it holds up no other projection. If another connection changes
    /// the file meanwhile, the batches are folded again inside one transaction.</summary>
    private async ValueTask WriteTogetherAsync(List<Pending> batches, CancellationToken cancellationToken)
    {
        try
        {
            if (Documents.HasNewOrigins)
                await Database.Writes.RunAsync(scope => Documents.ReadOrigins(scope.Session), cancellationToken).ConfigureAwait(false);
            var stamp = await Database.Writes.RunAsync(scope => Select(scope, batches), cancellationToken).ConfigureAwait(false);
            Plan(batches);
            if (await Database.Writes.RunAsync(scope => TryLoad(scope, stamp), cancellationToken).ConfigureAwait(false))
                Documents.Fold();
            var others = batches.Exists(each => each.IsGathered) ? _scheduler.YieldUntilIdleAsync().AsTask() : Task.CompletedTask;
            await Database.Writes.RunWithOthersAsync(scope => Store(scope, batches, stamp), others, cancellationToken)
                .ConfigureAwait(false);
        }
        finally
        {
            Documents.Clear();
        }
    }

    /// <summary>Only this projection's batches wait for the last events, and none of them is between loading and storing.</summary>
    private async ValueTask ReplaceAsync(
        Func<ReadModelProgress, ValueTask<DocumentRange<TDocument>>> finish, CancellationToken cancellationToken)
    {
        using var turn = await _batches.Turn.EnterAsync(cancellationToken).ConfigureAwait(false);
        var progress = await ReadProgressAsync(cancellationToken).ConfigureAwait(false);
        for (var range = await finish(progress).ConfigureAwait(false); range is not null; range = range.Next?.Invoke())
        {
            await Database.Writes.RunAsync(
                scope =>
                {
                    if (!progress.HasSameEvents(Progress(scope.Session)))
                        throw new DaybookException(ErrorCode.Unavailable, $"Another connection has changed '{Database.Path}'.");
                    Documents.Replace(scope.Session, range);
                },
                cancellationToken).ConfigureAwait(false);
        }
    }

    /// <summary>Finds where each batch continues.</summary>
    private (SqliteSession, long) Select(SqliteTransactionScope scope, List<Pending> batches)
    {
        foreach (var each in batches)
            each.From = IsNew(scope.Session, each.Batch, each.Atomic, out var next) ? next : null;
        return scope.Stamp;
    }

    private void Plan(List<Pending> batches) => Documents.Plan(batches[0].Batch with
    {
        Events = [.. batches.SelectMany(each => each.From is { } from ? each.Batch.From(from).Events : [])],
    });

    private bool TryLoad(SqliteTransactionScope scope, (SqliteSession, long) stamp)
    {
        if (scope.Stamp != stamp)
            return false;
        Documents.Load(scope.Session);
        return true;
    }

    private void Store(SqliteTransactionScope scope, List<Pending> batches, (SqliteSession, long) stamp)
    {
        if (scope.Stamp != stamp)
        {
            Select(scope, batches);
            Plan(batches);
            Documents.Load(scope.Session);
            Documents.Fold();
        }
        foreach (var each in batches.Where(each => each.From is not null))
            Advance(scope.Session, each.Batch, each.Atomic, each.From!.Value);
        Documents.Write(scope.Session);
    }

    /// <summary>The indexes lost their triggers with the table, so they count as retired.</summary>
    private void Forget(SqliteSession session)
    {
        Rewind(session);
        SqliteContents.Remove(session, Documents.Table);
    }

    private int DropOutdated(SqliteSession session)
    {
        if (_computed is not null && _computed.Id != Projection)
            return 0; // it is the former version, which replaces nothing
        var versions = Checkpoints.Outdated(session);
        if (_computed is not null && (_computed.KeepsFormer || Loan is { HasBegun: true }))
            versions.Remove(_computed.FormerVersion);
        foreach (var version in versions)
            SqliteBuilds.Drop(session, Database, Projection with { Version = (int)version }, keepsTable: false);
        return versions.Count;
    }

    private sealed record Pending(ProjectionBatch Batch, AtomicBatch? Atomic, bool IsGathered)
    {
        /// <summary>The checkpoint that it continues from; null if it was applied already.</summary>
        public JournalOffset? From { get; set; }
    }
}
