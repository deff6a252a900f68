using System.Collections.Immutable;
using System.Globalization;

namespace Daybook.Reactions;

/// <summary>
/// Chooses the ids of the commands that a reaction sends for one event, so that a retry can resend a command that was rejected as
/// <c>not-found</c>. Each step has a sequence of ids. An id is used only after the book has recorded that rejection for the one before
/// it, so at most one of them has an effect, whichever process sends them and whatever it remembers. The book also records a verdict on
/// the rejection, so that it is never both resent and compensated.
/// </summary>
internal sealed class CommandAttempts(IdempotencyId id, IDaybook book)
{
    // The types of the two verdicts. Stored books depend on them.
    private const string Final = "daybook.final", Resent = "daybook.resent";

    private static readonly StreamId s_verdicts = new("daybook.reactions/verdicts");

    // Immutable, since an attempt that has missed its deadline may still be sending.
    private volatile ImmutableDictionary<string, Step> _steps = ImmutableDictionary<string, Step>.Empty;
    private volatile Attempt? _latest;

    /// <summary>Whether the latest attempt has a rejection that is not final, so that the next may resend that command.</summary>
    public bool MayResend => _latest is { Undecided.IsEmpty: false };

    /// <summary>The id of a step's command, counted from 0. Stored books depend on these ids.</summary>
    public static CommandId IdOf(IdempotencyId id, string step, int number) => number == 0
        ? id.ToCommandId(step)
        : new IdempotencyId(id.ToCommandId(step).Value).ToCommandId(number.ToString(CultureInfo.InvariantCulture));

    /// <summary>The id under which the verdict on the rejection of a command is recorded.</summary>
    public static CommandId VerdictOf(CommandId rejected) => new IdempotencyId(rejected.Value).ToCommandId("verdict");

    public Attempt BeginAttempt() => _latest = new Attempt();

    /// <summary>Sends a step, and returns the outcome of its latest command.</summary>
    /// <param name="attempt">The attempt that sends it.</param>
    /// <param name="step">The step.</param>
    /// <param name="send">Sends its command with an id.</param>
    /// <param name="cancellationToken">Stops looking for recorded outcomes.</param>
    /// <exception cref="InDoubtException">A command before it was rejected, but another delivery is resending that one.</exception>
    public async ValueTask<Outcome> SendAsync(
        Attempt attempt, string step, Func<CommandId, ValueTask<Outcome>> send, CancellationToken cancellationToken)
    {
        // A command that follows a rejection may compensate for it, so the rejection must stand.
        foreach (var earlier in attempt.Undecided)
        {
            if (!await TryDecideAsync(earlier, Final, cancellationToken).ConfigureAwait(false))
                throw new InDoubtException(ErrorCode.NotOwner,
                    $"Command {earlier} was rejected, but another delivery of the event has sent it again. It may have taken effect.");
            attempt.Remove(earlier);
        }
        var known = _steps.GetValueOrDefault(step);
        // The rejection may have come from a behavior. That is not recorded, and leaves the id usable.
        if (known.WasNotFound && IsNotFound(await RecordedAsync(known.Number).ConfigureAwait(false))
            && await TryDecideAsync(IdOf(id, step, known.Number), Resent, cancellationToken).ConfigureAwait(false))
            Note(known.Number + 1, wasNotFound: false);
        var outcome = await send(IdOf(id, step, known.Number)).ConfigureAwait(false);
        // Before a restart, or in another process, the step may have been resent already.
        while (IsNotFound(outcome) && await ResentAsync(known.Number).ConfigureAwait(false) is { } later)
        {
            Note(known.Number + 1, wasNotFound: false);
            outcome = later;
        }
        if (IsNotFound(outcome))
        {
            Note(known.Number, wasNotFound: true);
            attempt.Add(IdOf(id, step, known.Number));
        }
        return outcome;

        ValueTask<Outcome?> RecordedAsync(int number) => book.OutcomeOfAsync(IdOf(id, step, number), cancellationToken: cancellationToken);

        // The process that recorded the verdict may have stopped before it sent the command.
        async ValueTask<Outcome?> ResentAsync(int number) => await RecordedAsync(number + 1).ConfigureAwait(false)
            ?? (await IsResentAsync(IdOf(id, step, number), cancellationToken).ConfigureAwait(false)
                ? await send(IdOf(id, step, number + 1)).ConfigureAwait(false)
                : null);

        void Note(int number, bool wasNotFound) => _steps = _steps.SetItem(step, known = new Step(number, wasNotFound));
    }

    private async ValueTask<bool> IsResentAsync(CommandId rejected, CancellationToken cancellationToken) =>
        await book.OutcomeOfAsync(VerdictOf(rejected), s_verdicts, cancellationToken).ConfigureAwait(false) is not null
        && await TryDecideAsync(rejected, Resent, cancellationToken).ConfigureAwait(false);

    /// <summary>An append that always conflicts records an outcome and no event. Copies of the book carry it, and readers do not see it.
    /// Both verdicts have the same id, so the book takes the first and refuses the other.</summary>
    /// <returns>False if the other verdict is recorded.</returns>
    private async ValueTask<bool> TryDecideAsync(CommandId rejected, string verdict, CancellationToken cancellationToken)
    {
        try
        {
            var outcome = await book.Streams.AppendAsync(
                s_verdicts, ExpectedVersion.Exactly(new StreamVersion(int.MaxValue)), new[] { new EventData(verdict, "{}"u8.ToArray()) },
                VerdictOf(rejected), null, cancellationToken).ConfigureAwait(false);
            return outcome is not Outcome.InDoubt doubt ? true : throw new InDoubtException(ErrorCode.NotOwner,
                $"It is not known whether command {doubt.CommandId} took effect: {doubt.Cause}");
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            return false;
        }
    }

    private static bool IsNotFound(Outcome? outcome) => outcome is Outcome.Rejected { Reason: "not-found" };

    /// <summary>One call of the reaction. After its deadline, it may overlap the next.</summary>
    internal sealed class Attempt
    {
        private ImmutableList<CommandId> _undecided = [];

        /// <summary>The commands that were rejected as not found, and that no other has followed. There are several if they were sent
        /// concurrently.</summary>
        public ImmutableList<CommandId> Undecided => Volatile.Read(ref _undecided);

        public void Add(CommandId rejected) => ImmutableInterlocked.Update(ref _undecided, all => all.Add(rejected));

        public void Remove(CommandId final) => ImmutableInterlocked.Update(ref _undecided, all => all.Remove(final));
    }

    /// <param name="Number">The number of the step's latest id.</param>
    /// <param name="WasNotFound">Whether the reaction was told that this command was rejected as not found.</param>
    private readonly record struct Step(int Number, bool WasNotFound);
}
