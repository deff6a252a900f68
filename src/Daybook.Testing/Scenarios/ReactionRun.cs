using System.Reflection;
using System.Text;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Scheduling;

namespace Daybook.Testing.Scenarios;

/// <summary>Runs a scenario of a reaction.</summary>
/// <param name="type">The class that it is registered as.</param>
/// <param name="reaction">The reaction.</param>
/// <param name="configure">Registers it, and the handlers of its commands.</param>
/// <param name="history">The given events.</param>
internal sealed class ReactionRun(Type type, IReaction reaction, Action<DaybookBuilder> configure, StreamHistory history)
{
    private const int MostUnlimitedAttempts = 100;
    private readonly string _name = ProjectionId.OfReaction(reaction.GetType()).Name;

    public List<object> Expected { get; } = [];

    public ExpectedFailures Failures { get; } = new();

    public int? Attempts { get; set; }

    public bool DeliversTwice { get; set; }

    public Task RunAsync()
    {
        var book = new SteppedBook();
        book.Supply(type, reaction);
        book.Clock.Advance(TimeProvider.System.GetUtcNow() - book.Clock.GetUtcNow()); // a reaction may look at the age of an event
        return book.RunAsync(BookProbe.BuilderWithIdleTimers(), Register, null, () => RunAsync(book));
    }

    private void Register(DaybookBuilder builder)
    {
        configure(builder);
        history.Register(builder);
    }

    private async Task RunAsync(SteppedBook book)
    {
        await history.WriteAsync(book.Book);
        await FinishAsync(book);
        var failures = new FailureCheck(book);
        await failures.CheckAsync(Failures, [StatusOf(book)]);
        if (Attempts is { } expected && book.Deliveries.MostAttempts is var actual && actual != expected)
            throw new ScenarioException($"The reaction should have made {expected} attempts for an event, but it made {actual}.");
        if (DeliversTwice && !failures.HasParked)
            await DeliverAgainAsync(book);
        Check(book.Sent.Lines);
    }

    /// <summary>Lets time pass until the reaction has handled or given up every event, including those of its own commands.</summary>
    private async Task FinishAsync(SteppedBook book)
    {
        var began = TimeProvider.System.GetTimestamp();
        var isUnlimited = reaction.Retry is { MaxAttempts: null, MaxDuration: null };
        await book.RestAsync();
        while (SteppedBook.IsWaiting(StatusOf(book)))
        {
            if (isUnlimited && book.Deliveries.MostAttempts >= MostUnlimitedAttempts)
                throw new ScenarioException($"The reaction still fails after {MostUnlimitedAttempts} attempts, and its RetryPolicy has " +
                    $"no limit: {StatusOf(book).Error}");
            book.ThrowIfLate(began);
            book.Clock.Advance(book.Clock.UntilNextTimer() ?? TimeSpan.Zero);
            await book.RestAsync();
        }
    }

    private ProjectionStatus StatusOf(SteppedBook book) => book.Book.Projections.Status.First(status => status.Projection.Name == _name);

    /// <summary>Repeats the attempts that have succeeded.</summary>
    private async Task DeliverAgainAsync(SteppedBook book)
    {
        var name = reaction.GetType().GetCustomAttribute<ReactionAttribute>()!.Name;
        var probe = new BookProbe(book.Book);
        var events = await probe.ReadAllFor(reaction.GetType()).ToListAsync();
        foreach (var recorded in events)
        {
            var id = IdempotencyId.Of(name, recorded);
            if (book.Deliveries.SuccessfulAttempt(id) is not { } attempt
                || await probe.Catalog.DecodeAsync(recorded, CancellationToken.None) is not { } body)
                continue;
            await Scheduler.ThreadPool.YieldAsync(); // the reaction may block
            await reaction.ReactAsync(new(new ProjectedEvent(body, recorded), id, book.Book) { Attempt = attempt }, CancellationToken.None);
        }
    }

    private void Check(IReadOnlyList<string> sent)
    {
        string[] expected = InOrder(Expected.Select(SentCommands.Line)), actual = InOrder(sent);
        if (expected.SequenceEqual(actual))
            return;
        var text = new StringBuilder("The reaction did not send what was expected.\n");
        ScenarioReport.Compare(text, expected, actual);
        throw new ScenarioException(text.ToString());
    }

    /// <summary>A reaction that handles several streams at once sends their commands in any order.</summary>
    private string[] InOrder(IEnumerable<string> lines) => [.. reaction.Concurrency > 1 ? lines.Order(StringComparer.Ordinal) : lines];
}
