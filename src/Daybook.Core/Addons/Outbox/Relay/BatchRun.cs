using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Projections;

namespace Daybook.Outboxes;

/// <summary>Sends the rows of one transaction, each after the outcome of the one before. It stops at the first that must wait.</summary>
internal sealed class BatchRun(Book book, string outbox, List<OutboxRow> rows, HashSet<LetterKey> letters, TimeProvider clock)
{
    private const int LeastWeight = 4096;

    private static readonly TimeSpan s_slow = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_longestAttempt = TimeSpan.FromMinutes(2);

    /// <summary>During a rolling deploy, a newer process may queue a command that this one cannot read.</summary>
    private static readonly TimeSpan s_deploy = TimeSpan.FromMinutes(10);

    private readonly OutboxEntry? _first = OutboxEntry.TryParse(rows[0]);
    private long _attemptedAt = clock.GetTimestamp();
    private int _finished;
    private volatile bool _hasEnded;

    public bool HasEnded => _hasEnded;

    public string? Tenant => _first?.ScopeName();

    /// <summary>Roughly the memory that it holds.</summary>
    public long Weight { get; } = rows.Sum(row => (long)Math.Max(LeastWeight, row.Content.Length));

    /// <summary>The keys of the rows whose outcome or dead letter is durable.</summary>
    public IEnumerable<string> Finished => rows.Take(_finished).Select(row => row.Key);

    public bool IsComplete => _finished == rows.Count;

    /// <summary>Why it stopped early; null if it did not, or if the tenant is suspended.</summary>
    public string? Error { get; private set; }

    public bool IsSlow => !_hasEnded && clock.GetElapsedTime(Volatile.Read(ref _attemptedAt)) > s_slow;

    /// <summary>Never throws.</summary>
    public async Task RunAsync(Action ended, CancellationToken stop)
    {
        try
        {
            await book.Scheduler.YieldAsync().ConfigureAwait(false);
            using var late = new CancellationTokenSource(s_longestAttempt, clock);
            using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, stop);
            while (!IsComplete && await TryFinishAsync(rows[_finished], either.Token).ConfigureAwait(false))
            {
                _finished++;
                late.CancelAfter(s_longestAttempt);
                Volatile.Write(ref _attemptedAt, clock.GetTimestamp());
            }
        }
        catch (Exception e)
        {
            Error = $"The row '{rows[Math.Min(_finished, rows.Count - 1)].Key}' cannot be sent yet. {ExceptionText.Of(e)}";
        }
        _hasEnded = true;
        ended();
    }

    private async ValueTask<bool> TryFinishAsync(OutboxRow row, CancellationToken cancellationToken)
    {
        var (entry, client) = ((_finished == 0 ? _first : null) ?? OutboxEntry.Parse(row.Content), book.Client);
        if (client.Models.Tenants.IsSuspended(entry.Scope().Tenant))
            return false;
        var address = OutboxLetters.AddressOf(row.Key, entry, client.Partitions.Map);
        var hasLetter = letters.Count > 0
            && letters.Contains(LetterKey.Of(OutboxLetters.Reaction, address.Stream, address.Version, client.Partitions.Map));
        if (!hasLetter)
        {
            var sending = new OutboxSender(client).SendAsync(entry, new(entry.Id), cancellationToken);
            if (await sending.WaitAsync(cancellationToken).ConfigureAwait(false) is not { } letter
                || await WasReplayedAsync(letter.Entry, cancellationToken).ConfigureAwait(false))
                return true;
            await AddLetterAsync(entry, address, letter, cancellationToken).ConfigureAwait(false);
        }
        await CloseIdAsync(entry, address, cancellationToken).ConfigureAwait(false);
        return true;
    }

    private async ValueTask<bool> WasReplayedAsync(OutboxEntry entry, CancellationToken cancellationToken) =>
        entry.Rejection == CloseIdQuery.Reason
        && await OutboxTargets.ReplayedAsync(book.Client, entry, cancellationToken).ConfigureAwait(false) is not null;

    private async ValueTask AddLetterAsync(
        OutboxEntry entry, LetterAddress address, OutboxLetter letter, CancellationToken cancellationToken)
    {
        if (letter.Entry.Failure is { } code && (book.Time.GetUtcNow() - entry.At).Duration() < s_deploy
            && (code == ErrorCode.UnknownType
                || await OutboxTargets.OfAsync(book.Client, entry, cancellationToken).ConfigureAwait(false) is null))
            throw new DaybookException(code, letter.Error);
        if (!await book.Client.Partitions.QueryAsync(new AddLetterQuery(outbox, address, letter), cancellationToken).ConfigureAwait(false))
            throw new DaybookException(ErrorCode.TooLarge,
                $"{letter.Error} There is no room for another dead letter: replay or drop some, or raise " +
                $"{nameof(ProjectionOptions)}.{nameof(ProjectionOptions.MaxDeadLetters)}.");
    }

    /// <summary>If another relay had the command accepted meanwhile, its letter is dropped.</summary>
    private async ValueTask CloseIdAsync(OutboxEntry entry, LetterAddress address, CancellationToken cancellationToken)
    {
        var partitions = book.Client.Partitions;
        var stream = (await OutboxTargets.OfAsync(book.Client, entry, cancellationToken).ConfigureAwait(false))?[0] ?? entry.Stream;
        var request = new CloseIdQuery(partitions.Map.Of(new StreamId(stream)), entry with { Stream = stream, Body = "{}"u8.ToArray() });
        if (await partitions.QueryAsync(request, cancellationToken).ConfigureAwait(false))
            await partitions.QueryAsync(new DropLetterQuery(address), cancellationToken).ConfigureAwait(false);
    }
}
