using System.Transactions;
using Daybook.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore;
using Microsoft.EntityFrameworkCore.Diagnostics;

namespace Daybook.Postgres.Tests.Outbox.Faults;

public enum Retry { None, OwnLoop, Strategy, StrategyWithNewIds }

public enum Scope { Save, Explicit, Ambient }

/// <summary>Where an interceptor saves again or queues, and whether it comes before or after the outbox's.</summary>
public enum Hook { None, SavesAfter, SavesBefore, LateSavesAfter, LateSavesAndQueues }

/// <summary>One way to write a request. Each attempt stores its name as a member, and queues two commands with that name.</summary>
internal sealed class Recipe(Retry retry, Scope scope, Hook hook) : SaveChangesInterceptor
{
    private Action? _deferred;
    private bool _isNested;

    public List<(int Run, string Name)> Attempts { get; } = [];

    /// <summary>The last command of each run.</summary>
    public Dictionary<int, QueuedCommand> Queued { get; } = [];

    public bool IsLate => hook >= Hook.LateSavesAfter;

    public async Task RunAsync(ClubHost club, int run)
    {
        var registered = (DbContextOptions<ClubDb>)club.Services.GetService(typeof(DbContextOptions<ClubDb>))!;
        await using var db = IsLate ? new(new DbContextOptionsBuilder<ClubDb>(registered).AddInterceptors(this).Options) : club.Open();
        if (retry >= Retry.Strategy && scope != Scope.Save)
        {
            await RunStrategyAsync(db, run);
            return;
        }
        try
        {
            await AttemptAsync(db, run);
        }
        catch (Exception e) when (retry == Retry.OwnLoop && FaultyClub.IsOfDatabase(e))
        {
            await (scope == Scope.Save ? db.SaveChangesAsync() : AttemptAsync(db, run));
        }
    }

    public override async ValueTask<InterceptionResult<int>> SavingChangesAsync(
        DbContextEventData eventData, InterceptionResult<int> result, CancellationToken cancellationToken = default)
    {
        if (hook == Hook.SavesBefore || (hook == Hook.LateSavesAndQueues && scope != Scope.Save))
            await AuditAsync(eventData.Context!);
        if (!_isNested)
            Interlocked.Exchange(ref _deferred, null)?.Invoke();
        return result;
    }

    public override async ValueTask<int> SavedChangesAsync(
        SaveChangesCompletedEventData eventData, int result, CancellationToken cancellationToken = default)
    {
        if (hook is Hook.SavesAfter or Hook.LateSavesAfter)
            await AuditAsync(eventData.Context!);
        return result;
    }

    /// <summary>With new ids, an unsaved audit row makes it unclear whether the commands of a failed attempt are still wanted.</summary>
    private async Task RunStrategyAsync(ClubDb db, int run)
    {
        try
        {
            await db.Database.CreateExecutionStrategy().ExecuteAsync(() => AttemptAsync(db, run));
        }
        catch (Exception e) when (retry == Retry.StrategyWithNewIds && hook is Hook.SavesBefore or Hook.LateSavesAndQueues
            && e.GetBaseException().Message.Contains("ChangeTracker.Clear", StringComparison.Ordinal))
        {
            db.ChangeTracker.Clear();
            await db.Database.CreateExecutionStrategy().ExecuteAsync(() => AttemptAsync(db, run));
        }
    }

    private async Task AttemptAsync(ClubDb db, int run)
    {
        var name = $"{run}.{Attempts.Count}";
        Attempts.Add((run, name));
        _deferred = null;
        using var ambient = scope == Scope.Ambient ? new TransactionScope(TransactionScopeAsyncFlowOption.Enabled) : null;
        await using var transaction = scope == Scope.Explicit ? await db.Database.BeginTransactionAsync() : null;
        db.Add(new ClubMember { Id = scope == Scope.Save ? name : $"order {name}" });
        if (scope != Scope.Save)
            await db.SaveChangesAsync();
        Queue("a");
        if (scope != Scope.Save) // not an entity, which a retry would save again
            await db.Database.ExecuteSqlAsync($"insert into \"Members\" values ({name})");
        if (hook == Hook.LateSavesAndQueues)
            _deferred = () => Queue("b");
        else
            Queue("b");
        await db.SaveChangesAsync();
        await (transaction?.CommitAsync() ?? Task.CompletedTask);
        ambient?.Complete();

        void Queue(string part) => Queued[run] =
            db.Enqueue(new Jot("ann", $"{name}{part} "), CommandId.From(part, retry == Retry.StrategyWithNewIds ? name : $"{run}"));
    }

    private async Task AuditAsync(DbContext db)
    {
        if (_isNested)
            return;
        try
        {
            _isNested = true;
            db.Add(new ClubMember { Id = $"audit {Guid.NewGuid()}" });
            await db.SaveChangesAsync();
        }
        finally
        {
            _isNested = false;
        }
    }
}
