using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>One comparison of a book with its model.</summary>
internal sealed class Inspection(Life life)
{
    /// <summary>Timers, reactions and the repair of a sink get half a minute. The book is compared again after each pause.</summary>
    private static readonly TimeSpan[] s_pauses = [.. new[] { 0.2, 1, 2, 4, 8, 16 }.Select(TimeSpan.FromSeconds)];
    private static readonly string[] s_needOutside = [Billing.Name, Topic.Outlet];

    private readonly List<Difference> _differences = [];
    private readonly List<(string Projection, Func<Task> Compare)> _documents = [];
    private Scope _scope;

    public Book Book { get; } = life.Deployment.Book;

    public Outside Outside => life.Deployment.Outside;

    public LossySink Sink => life.Deployment.Sink;

    public Situation Now => life.Now;

    /// <inheritdoc cref="ExpectedBook.HasLostEvents"/>
    public bool HasLostEvents => life.Expected.HasLostEvents;

    /// <inheritdoc cref="ExpectedBook.Redacted"/>
    public IReadOnlyDictionary<string, string> Redacted => life.Expected.Redacted;

    /// <summary>Whether processes have been killed often enough in a row for a reaction to blame the event that it was at.</summary>
    public bool HasHadCrashLoop => life.Effective.Contains(Operation.CrashLoop);

    /// <summary>Waits until the book has done what the model expects.</summary>
    /// <exception cref="DifferenceException">It does not.</exception>
    public static async Task RunAsync(Life life)
    {
        var inspection = await CompareAsync(life);
        for (var i = 0; i < s_pauses.Length && inspection._differences.Count > 0; i++)
        {
            await life.Deployment.PauseAsync(s_pauses[i]);
            inspection = await CompareAsync(life);
        }
        if (inspection._differences.Count == 0)
            await inspection.CompareDocumentsAsync();
        if (life.Expected.Redacted.Count > 0)
            inspection.Expect(Redactions.Leak, "of redacted cards", "", await SearchRedactedAsync(life));
        if (inspection._differences.Count > 0)
            throw new DifferenceException(inspection._differences);
    }

    /// <summary>The same inspection, with the states and documents of one scope.</summary>
    public Inspection In(Scope scope)
    {
        var view = (Inspection)MemberwiseClone();
        view._scope = scope;
        return view;
    }

    public async Task<TState?> StateAsync<TState>(string key)
        where TState : class => (await _scope.In(Book).ReadAsync<TState>(key)).State;

    public void Expect<T>(string subject, string name, T expected, T found)
    {
        if (!EqualityComparer<T>.Default.Equals(expected, found))
            _differences.Add(new Difference(subject, _scope.Tenant is null ? name : $"{name} in {_scope}", expected, found));
    }

    /// <summary>Whether a consumer is paused, or needs a service that is down.</summary>
    public bool IsHeldUp(string consumer) =>
        life.Expected.Paused.Contains(consumer) || (Outside.HasOutage && s_needOutside.Contains(consumer));

    /// <summary>Compares the steps of a saga. While billing is held up, the last ones may be missing.</summary>
    public void ExpectSteps(string subject, string name, string expected, string? found)
    {
        if (!IsHeldUp(Billing.Name) || !expected.StartsWith(found ?? "", StringComparison.Ordinal))
            Expect(subject, name, expected, found);
    }

    /// <summary>Compares a document once everything else is right. It gets no second chance after <c>WaitForAsync</c>.</summary>
    public void ExpectDocument<TDocument>(string projection, string key, object? expected, Func<TDocument?, object?> value)
        where TDocument : class => _documents.Add((projection, async () =>
            Expect("read model", $"{projection} of {key}", expected, value(await ReadModel<TDocument>().GetAsync(key)))));

    /// <summary>A sink that goes back has its old rows again. The book must notice that by itself, and redact them once more.</summary>
    private static async Task<string> SearchRedactedAsync(Life life)
    {
        var places = await Redactions.SearchAsync(life, life.Expected.Redacted.Keys);
        for (var i = 0; i < s_pauses.Length && life.Deployment.Sink.WasRewound && places == Redactions.InTimerTable; i++)
        {
            await life.Deployment.PauseAsync(s_pauses[i]);
            places = await Redactions.SearchAsync(life, life.Expected.Redacted.Keys);
        }
        return places;
    }

    private static async Task<Inspection> CompareAsync(Life life)
    {
        var inspection = new Inspection(life);
        try
        {
            await life.Clients.SubscribeAsync();
            await life.Pauses.CompareAsync(inspection);
            foreach (var feature in life.Expected.Features)
                await feature.CompareAsync(inspection);
            if (life.Deployment.Outbox is { } outbox)
                inspection.Expect("outbox", "rows and letters", (0, 0),
                    (outbox.Contents.Count, (await inspection.Book.DeadLetters.ListAsync("outbox")).Count));
            await life.Transactions.CompareAsync(inspection);
            await OrderAudit.CompareAsync(inspection, life.Expected);
            var kept = await inspection.ReadKeptAsync();
            await FilterAudit.CompareAsync(inspection, kept, life.Begun);
            GroupAudit.Compare(inspection, life.Deployment.Site.Layout.Groups, kept);
            await life.Followers.CompareAsync(inspection, kept);
            await new Levels(life).CompareAsync(inspection);
            life.Expected.History = life.Expected.History.With(kept);
            await ListingAudit.CompareAsync(inspection, life.Expected.History, kept, life.Begun);
            await life.Past.CompareAsync(inspection, kept);
        }
        catch (DaybookException e)
        {
            inspection.Expect("read", "of the book", "an answer", $"{e.Code}: {e.Message}");
        }
        foreach (var status in inspection.Book.Projections.Status.Where(status => !inspection.IsFine(status)))
        {
            inspection.Expect("status", $"of {status.Projection.Name} on {status.Partition}", "caught up or paused",
                $"{status.State} at {status.Checkpoint} of {status.Head}: {status.Error}");
        }
        return inspection;
    }

    /// <summary>Reads every record that the journals have, without the book's readers.</summary>
    public async Task<List<FeedBatch>> ReadKeptAsync()
    {
        var kept = new List<FeedBatch>();
        foreach (var owner in Book.Partitions.Select(each => Book.OwnerOf(each.Partition)))
        {
            for (var (next, end) = (owner.Journal.Manifest.Start, owner.Feed.Head); next < end; next = kept[^1].Next)
                kept.Add(await owner.Feed.ReadPastCutCommitsAsync(next, 1000, filter: null, default));
        }
        return kept;
    }

    private IReadModel<TDocument> ReadModel<TDocument>()
        where TDocument : class => _scope.In(Book) is TenantBook tenant ? tenant.ReadModel<TDocument>() : Book.ReadModel<TDocument>();

    private bool IsFine(ProjectionStatus status) => IsExcused(status) || (life.Expected.Paused.Contains(status.Projection.Name)
        ? status.State == ProjectionState.Paused
        : status is { State: ProjectionState.Running, Lag: 0, Error: null } || IsWaitingForOutside(status));

    /// <summary>An ordered reaction retries in one partition, and waits in the others.</summary>
    private bool IsWaitingForOutside(ProjectionStatus status) => IsHeldUp(status.Projection.Name)
        && (status.State == ProjectionState.Retrying || (Outside.BillsInOrder && status.Projection.Name == Billing.Name));

    /// <summary>A read model of the application may lack events that the book has lost, if it says so.</summary>
    private bool IsExcused(ProjectionStatus status) =>
        life.Expected.MayHaveGaps && status.IsIncomplete && _documents.Exists(each => each.Projection == status.Projection.Name);

    private async Task CompareDocumentsAsync()
    {
        foreach (var documents in _documents.GroupBy(each => each.Projection, each => each.Compare))
        {
            if (IsHeldUp(documents.Key) || !await IsCompleteAsync(documents.Key) || life.Expected.AcceptedGaps.Contains(documents.Key))
                continue;
            try
            {
                foreach (var compare in documents)
                    await compare();
            }
            catch (DaybookException e) when (HasLostEvents && e.Message.Contains("has missed a removal", StringComparison.Ordinal))
            {
                // The operator has forced a removal past it.
            }
        }
    }

    /// <summary>Waits for a read model as an application would.</summary>
    private async Task<bool> IsCompleteAsync(string projection)
    {
        try
        {
            foreach (var partition in Book.Partitions.Where(partition => partition.Head?.Value > 0))
                await Book.Projections.WaitForAsync(projection, new Position(partition.Partition, partition.Head!.Value.Plus(-1)));
            return !AdmitsGaps();
        }
        catch (DaybookException) when (AdmitsGaps())
        {
            return false;
        }

        bool AdmitsGaps() => Book.Projections.Status.Any(status => status.Projection.Name == projection && IsExcused(status));
    }
}
