using System.Collections.Concurrent;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Scheduling;
using Daybook.Subjects;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Checks that a key store is the book's own and is up to date. Usually the <see cref="KeyWitnesses"/> prove that with one lookup.
/// Otherwise the journals decide, in two steps: no key is loaded until the book's erasures are read, and none is created until every
/// subject's key has been tried.
/// </summary>
/// <param name="book">The book.</param>
/// <param name="keys">Its keys.</param>
/// <param name="mayLackKeys">Whether the book may be used although the store has none of its keys.</param>
/// <param name="logger">Where findings go.</param>
/// <param name="closing">Cancelled when the book is closed.</param>
[Unsupervised("The commands and the job that share a check await it.")]
internal sealed partial class KeyStoreCheck(
    CheckedBook book, SubjectKeyRing keys, bool mayLackKeys, ILogger logger, CancellationToken closing)
    : IOpeningCheck, IAsyncDisposable
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    private readonly Lock _lock = new();
    private readonly KeyWitnessWriter _witnesses = new(book);
    private readonly KeyStoreProbe _probe = new(book, keys);
    private readonly ConcurrentDictionary<string, SubjectKey> _erasures = new(StringComparer.Ordinal);
    private volatile HashSet<string> _lost = [];
    private volatile DaybookException? _refusal;
    private volatile MissingKeys? _missing;
    private volatile bool _isPostponed;
    private Task<bool>? _loading;
    private Task? _creating;

    /// <summary>Set if the store has none of the book's keys. Everything that needs a key then fails.</summary>
    public DaybookException? Refusal => _refusal;

    private bool IsNeeded => book.Models.Now.Codec.Transforms;

    /// <summary>Guards the keys of a book until it is disposed; null for a book without a key store.</summary>
    public static KeyStoreCheck? Attach(CheckedBook book, bool mayLackKeys, ILogger logger, CancellationToken closing)
    {
        if (book.Models.First.Codec.Personal.Keys is not { } keys)
            return null;
        var check = new KeyStoreCheck(book, keys, mayLackKeys, logger, closing);
        keys.Attach(check, book.Scheduler);
        book.Node?.Features.Add(check._probe);
        return check;
    }

    public string? InputOf(BookModel model) => model.Codec.Transforms ? "personal data" : null;

    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        await JoinAsync().ConfigureAwait(false);
        return _refusal is null;
    }

    /// <summary>Waits for the run in progress, after the book has begun to close.</summary>
    public async ValueTask DisposeAsync()
    {
        await Task.WhenAll(_loading ?? Task.CompletedTask, _creating ?? Task.CompletedTask)
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        keys.Detach(this);
    }

    /// <summary>Waits until <see cref="ErasureOf"/> knows everybody whom the book has forgotten.</summary>
    public ValueTask BeforeLoadingAsync(CancellationToken cancellationToken) =>
        IsNeeded ? WaitAsync(IsCurrentAsync(), cancellationToken) : default;

    /// <summary>Waits until <see cref="IsLost"/> knows every key that the store lacks.</summary>
    public ValueTask BeforeCreatingAsync(CancellationToken cancellationToken) => WaitAsync(JoinAsync(), cancellationToken);

    /// <summary>Fails if the store is not the one that the other processes use. An erasure there would erase nothing.</summary>
    public async ValueTask BeforeErasingAsync(CancellationToken cancellationToken)
    {
        var records = await book.CoordinatorAsync(cancellationToken).ConfigureAwait(false);
        if (await _probe.MatchesAsync(records, cancellationToken).ConfigureAwait(false) != false)
            return;
        await BeforeCreatingAsync(cancellationToken).ConfigureAwait(false); // the opening check may still accept an older copy
        await _probe.CheckAsync(records, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>The same check before a key is added. It runs on one of several owners, until its store is proven.</summary>
    public async ValueTask BeforeAddingAsync(CancellationToken cancellationToken)
    {
        try
        {
            if (!_probe.IsProven && book.Node is { Ownership.IsWhole: false })
                await BeforeErasingAsync(cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.OtherBook)
        {
            throw new DaybookException(ErrorCode.Unavailable, e.Message, e); // the next owner can run the command
        }
    }

    /// <summary>An erasure that the book has recorded and the store does not know; null for other subjects.</summary>
    public SubjectKey? ErasureOf(string subject) => _erasures.GetValueOrDefault(subject);

    /// <summary>Whether a subject's data was encrypted under a key that the store does not have. No other key may be used for it.</summary>
    public bool IsLost(string subject) => _refusal is not null || _lost.Contains(subject);

    /// <summary>This process or another one has erased the key of a subject.</summary>
    public void Forgotten(string subject) => _missing?.Forgotten(subject);

    /// <summary>Awaits a call to the store, and counts its failure against this node unless one subject may be the cause.</summary>
    public async ValueTask WatchAsync(ValueTask call)
    {
        try
        {
            await call.ConfigureAwait(false);
        }
        catch (Exception e) when (FailedWork.MayBeLocal(e) && e is not DaybookException { Code: ErrorCode.InvalidArgument })
        {
            book.Node?.FailedWork.Note("calls to the key store", e);
            throw;
        }
    }

    /// <summary>Notes keys that the store has created or erased, so that an older copy of it is recognized. Never fails.</summary>
    public async Task NoteAsync(IReadOnlyList<SubjectKey> changed)
    {
        try
        {
            await _witnesses.AddAsync(changed, closing).WaitAsync(s_timeout, book.Time, closing).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            if (!closing.IsCancellationRequested)
                LogNotNoted(logger, ExceptionText.Of(e));
        }
    }

    /// <summary>Runs the check, or joins the run in progress. After a failure, the next call runs it again.</summary>
    private Task JoinAsync()
    {
        lock (_lock)
        {
            if (_isPostponed && !book.IsServedByOthers())
                (_isPostponed, _loading, _creating) = (false, null, null);
            return !IsNeeded ? Task.CompletedTask : _creating is { IsFaulted: false } running ? running : _creating = CheckAsync();
        }
    }

    private async ValueTask WaitAsync(Task step, CancellationToken cancellationToken)
    {
        try
        {
            await step.WaitAsync(s_timeout, book.Time, cancellationToken).ConfigureAwait(false);
        }
        catch (TimeoutException) when (!step.IsFaulted)
        {
            throw new DaybookException(ErrorCode.Unavailable, "The book is still comparing its key store with its events; try again.");
        }
        catch (DaybookException e) when (e.Code == ErrorCode.NotOwner)
        {
            // The check reads every partition. A projection would take this code for the loss of its own, and stop.
            throw new DaybookException(ErrorCode.Unavailable, $"The book cannot compare its key store with its events yet: {e.Message}", e);
        }
    }

    private Task<bool> IsCurrentAsync()
    {
        lock (_lock)
            return _loading is { IsFaulted: false } running ? running : _loading = FindErasuresAsync();
    }

    /// <returns>True if the store has the book's latest changes.</returns>
    private async Task<bool> FindErasuresAsync()
    {
        await book.Scheduler.YieldAsync().ConfigureAwait(false);
        var coordinator = await book.CoordinatorAsync(closing).ConfigureAwait(false);
        var witnesses = await KeyStoreProbe.ReadWitnessesAsync(coordinator, closing).ConfigureAwait(false);
        if (witnesses is not null && await witnesses.AreInAsync(keys.Store, closing).WaitAsync(closing).ConfigureAwait(false))
            return true;
        var forgotten = (witnesses?.Erased ?? []).ToAsyncEnumerable().Concat(KeyAudit.ForgottenAsync(book, closing));
        await foreach (var some in forgotten.Chunk(1000).ConfigureAwait(false))
        {
            var known = await keys.Store.FindAsync([.. some.Select(key => key.Subject).Distinct()], closing).ConfigureAwait(false);
            var erased = known.Where(key => key.ForgottenAt is not null).Select(key => key.Subject).ToHashSet(StringComparer.Ordinal);
            foreach (var (subject, at) in some.Where(key => !erased.Contains(key.Subject)))
                _erasures[subject] = new SubjectKey(subject, default, at);
        }
        return false;
    }

    private async Task CheckAsync()
    {
        await book.Scheduler.YieldAsync().ConfigureAwait(false);
        if (await IsCurrentAsync().ConfigureAwait(false))
        {
            _witnesses.AllowCreating();
            return;
        }
        var audit = new KeyAudit(keys.Store, _erasures.ContainsKey) { EnoughForeign = mayLackKeys ? int.MaxValue : KeyAudit.ManyKeys };
        await audit.RunAsync(book, closing).ConfigureAwait(false);
        _lost = audit.Lost;
        _missing = new MissingKeys(audit.Lost);
        book.Findings.Report("key store", _missing.Problem);
        if (audit.Lost.Count > 0)
            LogLost(logger, audit.Lost.Count, MissingKeys.Describe(audit.Lost));
        if (audit.IsForeign && !mayLackKeys)
            _refusal = ForeignKeyStore.Refusal(audit.Lost);
        else if (await OwnersHaveOtherStoreAsync().ConfigureAwait(false))
            _isPostponed = true;
        else
            await AcceptAsync(audit).ConfigureAwait(false);
    }

    /// <summary>Accepting a store replaces the witnesses. A silo that joins with the wrong one must not outvote the owners.</summary>
    private async Task<bool> OwnersHaveOtherStoreAsync() => book.IsServedByOthers()
        && await _probe.MatchesAsync(await book.CoordinatorAsync(closing).ConfigureAwait(false), closing).ConfigureAwait(false) == false;

    private async Task AcceptAsync(KeyAudit audit)
    {
        // A store of another book has other people under the same names.
        SubjectKey[] erasures = audit.IsForeign ? [] : [.. _erasures.Values.Where(key => !audit.Lost.Contains(key.Subject))];
        foreach (var key in erasures)
            await keys.Store.EraseAsync(key.Subject, key.ForgottenAt!.Value, closing).ConfigureAwait(false);
        if (erasures.Length > 0)
            LogErasedAgain(logger, erasures.Length);
        // The claims of unique values depend on a key, which this store may lack.
        var coordinator = await book.CoordinatorAsync(closing).ConfigureAwait(false);
        await CheckRecords.Unique.ChangeAsync(coordinator, _ => null, closing).ConfigureAwait(false);
        await CheckRecords.Keys.ChangeAsync(coordinator, _ => null, closing).ConfigureAwait(false);
        if (audit.Lost.Count > 0)
            return;
        _witnesses.AllowCreating();
        var mark = await audit.MarkAsync(book.Scheduler.NewId(), book.Node is { Ownership.IsWhole: false }, closing).ConfigureAwait(false);
        await _witnesses.AddAsync(mark, closing).ConfigureAwait(false);
    }

    [LoggerMessage(1220, LogLevel.Error,
        "The key store lacks the keys of {Count} data subjects: {Subjects}. FindMissingSubjectKeysAsync lists them all")]
    private static partial void LogLost(ILogger logger, int count, string subjects);

    [LoggerMessage(1221, LogLevel.Warning, "The key store is older than the book; {Count} forgotten data subjects were erased again")]
    private static partial void LogErasedAgain(ILogger logger, int count);

    [LoggerMessage(1222, LogLevel.Warning, "A change to the key store could not be recorded in the book: {Reason}")]
    private static partial void LogNotNoted(ILogger logger, string reason);
}
