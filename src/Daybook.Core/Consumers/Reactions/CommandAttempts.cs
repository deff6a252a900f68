using System.Collections.Immutable;
using System.Globalization;

namespace Daybook.Reactions;

/// <summary>
/// Chooses the ids of the commands that a reaction sends for one event, so that a retry can resend a command that was rejected as
/// <c>not-found</c>. Each step has a sequence of ids. An id is used only after the book has recorded that rejection for the one before
/// it, so at most one of them has an effect, whichever process sends them and whatever it remembers.
/// </summary>
internal sealed class CommandAttempts(IdempotencyId id, IDaybook book)
{
    private static readonly StreamId s_marks = new("daybook.reactions/final");

    // Immutable, since an attempt that has missed its deadline may still be sending.
    private volatile ImmutableDictionary<string, Step> _steps = ImmutableDictionary<string, Step>.Empty;
    private volatile string? _justRejected;

    /// <summary>Whether the last command of this attempt was rejected as not found, so that the next may resend it.</summary>
    public bool MayResend => _justRejected is not null;

    /// <summary>The id of a step's command, counted from 0. Stored books depend on these ids.</summary>
    public static CommandId IdOf(IdempotencyId id, string step, int number) => number == 0
        ? id.ToCommandId(step)
        : new IdempotencyId(id.ToCommandId(step).Value).ToCommandId(number.ToString(CultureInfo.InvariantCulture));

    /// <summary>The id whose recorded outcome marks the rejection of a step as final.</summary>
    public static CommandId MarkOf(IdempotencyId id, string step) => new IdempotencyId(id.ToCommandId(step).Value).ToCommandId("final");

    public void BeginAttempt() => _justRejected = null;

    /// <summary>Sends a step, and returns the outcome of its latest command.</summary>
    /// <param name="step">The step.</param>
    /// <param name="send">Sends its command with an id.</param>
    /// <param name="cancellationToken">Stops looking for recorded outcomes.</param>
    public async ValueTask<Outcome> SendAsync(string step, Func<CommandId, ValueTask<Outcome>> send, CancellationToken cancellationToken)
    {
        // A command that follows a rejection may compensate for it, so the rejection must stand.
        if (_justRejected is { } earlier)
            await MarkAsFinalAsync(earlier, cancellationToken).ConfigureAwait(false);
        _justRejected = null;
        var known = _steps.GetValueOrDefault(step);
        // The rejection may have come from a behavior. That is not recorded, and leaves the id usable.
        if (known.WasNotFound && IsNotFound(await RecordedAsync(known.Number).ConfigureAwait(false))
            && await book.OutcomeOfAsync(MarkOf(id, step), s_marks, cancellationToken).ConfigureAwait(false) is null)
            Note(known.Number + 1, wasNotFound: false);
        var outcome = await send(IdOf(id, step, known.Number)).ConfigureAwait(false);
        // Before a restart, or in another process, the step may have been resent already.
        while (IsNotFound(outcome) && await RecordedAsync(known.Number + 1).ConfigureAwait(false) is { } later)
        {
            Note(known.Number + 1, wasNotFound: false);
            outcome = later;
        }
        if (IsNotFound(outcome))
        {
            Note(known.Number, wasNotFound: true);
            _justRejected = step;
        }
        return outcome;

        ValueTask<Outcome?> RecordedAsync(int number) => book.OutcomeOfAsync(IdOf(id, step, number), cancellationToken: cancellationToken);

        void Note(int number, bool wasNotFound) => _steps = _steps.SetItem(step, known = new Step(number, wasNotFound));
    }

    /// <summary>An append that always conflicts records an outcome and no event. Copies of the book carry it, and readers do not see
    /// it.</summary>
    private async ValueTask MarkAsFinalAsync(string step, CancellationToken cancellationToken)
    {
        var outcome = await book.Streams.AppendAsync(
            s_marks, ExpectedVersion.Exactly(new StreamVersion(int.MaxValue)), new[] { new EventData("daybook.final", "{}"u8.ToArray()) },
            MarkOf(id, step), null, cancellationToken).ConfigureAwait(false);
        if (outcome is Outcome.InDoubt doubt)
            throw new InDoubtException(ErrorCode.NotOwner, $"It is not known whether command {doubt.CommandId} took effect: {doubt.Cause}");
    }

    private static bool IsNotFound(Outcome? outcome) => outcome is Outcome.Rejected { Reason: "not-found" };

    /// <param name="Number">The number of the step's latest id.</param>
    /// <param name="WasNotFound">Whether the reaction was told that this command was rejected as not found.</param>
    private readonly record struct Step(int Number, bool WasNotFound);
}
