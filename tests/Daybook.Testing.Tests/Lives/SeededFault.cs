using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// A fault that the engine once had or could have, seeded to show that the simulation finds it. The engine has no code for it: the
/// simulated world takes away what the correct behavior relies on.
/// </summary>
/// <param name="Operation">The operation that it needs.</param>
/// <param name="Subject">The <see cref="Difference.Subject"/> in which it shows.</param>
/// <param name="Strike">Runs before each process starts.</param>
internal sealed record SeededFault(Operation Operation, string Subject, Action<Life> Strike)
{
    public static IReadOnlyDictionary<string, SeededFault> All { get; } = new Dictionary<string, SeededFault>
    {
        ["an old retry pays twice"] = new(Operation.Retry, "outcome", life => life.Deployment.Memory = CommandMemory.Short),
        ["a retrying reaction pays again"] = new(Operation.Outage, "payment", RenameReactionCommands),
        ["a takeover loses pending reactions"] = Erasing(Operation.Takeover, "order", BookKeys.Reactions, "billing"),
        ["an outlet skips events after a stop"] = Erasing(Operation.LoseSink, "outlet", BookKeys.Reactions, "movements"),
        ["a new reaction starts when its sink is up"] = Erasing(Operation.Deploy, "receipt", BookKeys.Reactions, "receipts"),
        ["a rollback leaves a read model stale"] = Hiding("balances", "read model"),
        ["a rollback loses a timer"] = Hiding(TimerTable.Name, "alarm"),
        ["a restore after a truncation has no timers"] = During(Operation.Restore, "alarm", DropCarriedTimers) with
        {
            Script = [.. Enumerable.Repeat(Operation.Work, 10), Operation.Truncate, Operation.Restore, Operation.Wait],
        },
        ["a restore to a time keeps a later import"] = new(Operation.Import, "sensor", life => life.Deployment.ImportsByClock = true)
        {
            Script = [Operation.Work, Operation.Work, Operation.Import, Operation.RestoreAtTime],
        },
        ["a restore abandons a saga"] = Erasing(Operation.Restore, "order", BookKeys.Reactions, "billing"),
        ["a re-partitioning abandons a saga"] = Erasing(Operation.Repartition, "order", BookKeys.Reactions, "billing"),
        ["a subscription starts again"] = Erasing(Operation.Repartition, Followers.Subject, BookKeys.Subscriptions, "tenant-") with
        {
            Script = [.. Enumerable.Repeat(Operation.Work, 6), Operation.Repartition],
        },
        ["an incomplete read model looks healthy"] = new(Operation.Expire, "read model", ForgeAcceptance),
        ["a new member makes snapshots unreadable"] = Erasing(Operation.Deploy, "read", BookKeys.Shapes, ""),
        ["truncation without handlers destroys states"] = Erasing(Operation.TruncateWithoutHandlers, "read", BookKeys.Shapes, ""),
        ["a skipped range held a match"] = During(Operation.Restart, FilterAudit.Subject, ForgetTransactionsInSummaries) with
        {
            Script = [Operation.Work, Operation.Work, Operation.Restart],
        },
        ["an as-of read cuts its time to milliseconds"] = new(Operation.Work, AsOfAudit.Subject, life =>
            life.Past.Asked = time => time.AddTicks(-(time.Ticks % TimeSpan.TicksPerMillisecond))),
        ["an inline state is used after erasure"] = Inlining(Operation.Forget, "customer", aggregate => aggregate.Dependency = null),
        ["an inline state is used after a changed fold"] = Inlining(Operation.Deploy, "score", aggregate => aggregate.Fold = new(1)),
        ["a deletion skips a partition"] = During(Operation.DeleteTenant, Offboarding.Subject, FinishRemovalEarly) with
        {
            Script = [Operation.FinalizeUpgrade, Operation.DeleteTenant],
        },
        ["the deletion of an aggregate skips a partition"] = During(Operation.DeleteAggregates, Deletions.Subject, FinishRemovalEarly) with
        {
            Script = [Operation.FinalizeUpgrade, Operation.DeleteAggregates],
        },
        ["a takeover ignores a pause"] = During(Operation.Takeover, PauseAudit.Delivery, ErasePauses) with
        {
            Script = [Operation.FinalizeUpgrade, Operation.Pause, Operation.Work, Operation.Takeover],
        },
        ["truncation passes a pause"] = During(Operation.TruncateWithoutHandlers, PauseAudit.Retention, life =>
        {
            Erase(life, BookKeys.Shapes, "");
            ErasePauses(life);
        }) with
        {
            Script = [Operation.FinalizeUpgrade, Operation.Pause, Operation.Work, Operation.TruncateWithoutHandlers],
        },
        ["a sink's checkpoint undoes a rewind"] = During(Operation.Restart, PauseAudit.Repetition, ForgetRepeatsUntil) with
        {
            Script = [Operation.FinalizeUpgrade, Operation.Work, Operation.Rewind, Operation.Restart],
        },
        ["a rewound reaction pays again"] = new(Operation.Rewind, "payment", life =>
            life.Deployment.Outside.ReservingStep = () => life.Effective.Contains(Operation.Rewind) ? "again" : "reserve")
        {
            Script = [Operation.FinalizeUpgrade, Operation.Work, Operation.Rewind],
        },
        ["a tenant's alarms are set for another"] = new(Operation.Wait, "alarm", MisdirectAlarms),
        ["the ids of a tenant's orders are not scoped"] = new(Operation.Work, nameof(DaybookException), ShareIdsOfOrders),
    };

    /// <summary>The operations of its lives, for a fault that random lives meet too rarely. Seeds still decide all details.</summary>
    public Operation[]? Script { get; init; }

    /// <summary>The same fault without the mechanism that it is about. The life that finds the fault must pass with this one.</summary>
    public SeededFault? Control { get; init; }

    /// <summary>The lives in which to look for it.</summary>
    public IEnumerable<(int Seed, Step[] Steps)> Lives => Script is { } script
        ? Enumerable.Range(0, 200).Select(seed => (seed, Step.OfScript(seed, script)))
        : Enumerable.Range(0, 2_000).Select(seed => (Seed: seed, Steps: Step.OfShortLife(seed)))
            .Where(life => life.Steps.Any(step => step.Operation == Operation));

    private static SeededFault During(Operation operation, string subject, Action<Life> strike) => new(operation, subject, life =>
    {
        if (life.Current?.Operation == operation)
            strike(life);
    });

    private static SeededFault Erasing(Operation operation, string subject, string prefix, string name) =>
        During(operation, subject, life => Erase(life, prefix, name));

    private static SeededFault Hiding(string projection, string subject) =>
        new(Operation.RollBackSink, subject, life => life.Deployment.Sink.HidesLossOf = projection);

    /// <summary>Misleads the book about an aggregate. Streams are too short for snapshots and the cache is tiny, so a stale state can only
    /// come from the index. The control stores no states there.</summary>
    private static SeededFault Inlining(Operation operation, string category, Action<AggregateModel> mislead)
    {
        return With(snapshotEvery: 1_000_000) with
        {
            Script = [Operation.Work, Operation.Work, Operation.Work, operation], Control = With(snapshotEvery: 0),
        };

        SeededFault With(int snapshotEvery) => new(operation, category, life =>
        {
            life.Deployment.Limits = limits => limits with { SnapshotEvery = snapshotEvery, CachedStates = 2 };
            life.Application.Mislead = aggregate =>
            {
                if (aggregate.Category == category)
                    mislead(aggregate);
            };
        });
    }

    /// <summary>An id that the book has forgotten after 20 commands works like a new one.</summary>
    private static void RenameReactionCommands(Life life) =>
        life.Deployment.Outside.ReservingStep = () => $"reserve{life.Clients.Tickets / 20}";

    /// <summary>Every such command is accepted in either scope, so only the timers that fire show the fault.</summary>
    private static void MisdirectAlarms(Life life) => life.Clients.SendInScope = (book, sent) =>
        sent.Command is Arm or Disarm && sent.Scope == Scope.All[1]
            ? Scope.All[2].In(book).SendAsync(sent.Command, sent.Id.InScopeOf(sent.Scope.Tenant!))
            : sent.Scope.In(book).SendAsync(sent.Command, sent.Id);

    /// <summary>The keys are scoped but the id is not, so the book fails an order whose id another scope has used.</summary>
    private static void ShareIdsOfOrders(Life life) => life.Clients.SendInScope = (book, sent) =>
        sent is { Command: Place, Scope.Tenant: { } tenant }
            ? book.SendAsync(sent.Command, sent.Id, TenantScope.Named(tenant).Qualify(CommandOptions.None))
            : sent.Scope.In(book).SendAsync(sent.Command, sent.Id);

    /// <summary>Deletes the coordination records below a prefix whose names begin with a text.</summary>
    private static void Erase(Life life, string prefix, string name)
    {
        var records = life.Deployment.Site.Records;
        foreach (var key in Done(records.ListAsync(prefix)).Where(key => key.StartsWith($"{prefix}/{name}", StringComparison.Ordinal)))
            records.DeleteAsync(key, Done(records.ReadAsync(key))!.Version).AsTask().GetAwaiter().GetResult();
    }

    private static void ErasePauses(Life life)
    {
        var records = life.Deployment.Site.Records;
        if (Done(records.ReadAsync(BookKeys.Pauses)) is { } record)
            records.DeleteAsync(record.Key, record.Version).AsTask().GetAwaiter().GetResult();
    }

    /// <summary>A build passes over deleted events only with an operator's consent.</summary>
    private static void ForgeAcceptance(Life life)
    {
        var site = life.Deployment.Site;
        foreach (var partition in site.Layout.Map.All)
            Done(new IncompleteRecord(site.Records, partition).AcceptAsync(new ProjectionId("totals", 1), default));
    }

    private static void ForgetRepeatsUntil(Life life)
    {
        var records = life.Deployment.Site.Records;
        foreach (var record in Done(records.ListAsync(BookKeys.Reactions)).Select(key => Done(records.ReadAsync(key))!))
            Done(records.UpdateAsync(record.Key, (ProgressState.Parse(record) with { RepeatsUntil = null }).ToBytes(), record.Version));
    }

    private static void FinishRemovalEarly(Life life)
    {
        var store = new RemovalStore(life.Deployment.Site.Records, life.Deployment.Site.Layout.Map);
        foreach (var order in Done(store.ListAsync(default)))
            store.SaveAsync(order, new PartitionId(1), new(order.Token, RemovalStep.Done), default).AsTask().GetAwaiter().GetResult();
    }

    private static void DropCarriedTimers(Life life)
    {
        var site = life.Deployment.Site;
        foreach (var record in Done(site.Records.ListAsync(BookKeys.Journals)).Select(key => Done(site.Records.ReadAsync(key))!))
        {
            if (JournalManifest.Parse(record.Key, record.Value.Span) is not { Timers: { Ledger: { } ledger } timers } manifest)
                continue;
            var without = manifest with { Timers = timers with { Ledger = null } };
            Done(site.Records.UpdateAsync(record.Key, without.ToBytes(), record.Version));
            site.Ledgers.DeleteAsync(ledger).AsTask().GetAwaiter().GetResult();
        }
    }

    /// <summary>Writes each stored summary again as if the events of transactions across partitions had no tenant.</summary>
    private static void ForgetTransactionsInSummaries(Life life)
    {
        var site = life.Deployment.Site;
        foreach (var record in Done(site.Records.ListAsync(BookKeys.Journals)).Select(key => Done(site.Records.ReadAsync(key))!))
        {
            var manifest = JournalManifest.Parse(record.Key, record.Value.Span);
            var faulty = manifest with { Summaries = manifest.Summaries?.Select(each => Done(RewriteAsync(each))).ToList() };
            Done(site.Records.UpdateAsync(record.Key, faulty.ToBytes(), record.Version));
        }

        async ValueTask<SummaryLedger> RewriteAsync(SummaryLedger ledger)
        {
            var stored = await site.Ledgers.OpenAsync(ledger.Ledger);
            var reader = new SummaryReader(ledger, stored);
            var writer = new SummaryWriter(await site.Ledgers.CreateAsync(stored.Metadata), default, blockRanges: 4);
            for (var next = ledger.From; next < ledger.End; next = writer.Written!.End)
            {
                var ranges = await reader.ReadAsync(next, withTenants: true, default);
                await writer.AddAsync(ranges.Select(range => range.Keys.Traits.HasFlag(RangeTraits.Branches)
                    ? range with { Keys = range.Keys with { Tenants = [] } }
                    : range), default);
            }
            await writer.CloseAsync(default);
            await site.Ledgers.DeleteAsync(ledger.Ledger);
            return writer.Written!;
        }
    }

    /// <summary>Stores in memory complete each call before it returns.</summary>
    private static T Done<T>(ValueTask<T> call) => call.AsTask().GetAwaiter().GetResult();
}
