using System.Reflection;
using System.Text;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Testing.Scenarios;

/// <summary>Runs a scenario of a reaction.</summary>
internal sealed class ReactionRun(IReaction reaction, Action<DaybookBuilder> configure, StreamHistory history)
{
    private const int MostRounds = 1000;
    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(30);
    private readonly string _name = ProjectionId.OfReaction(reaction.GetType()).Name;

    public List<object> Expected { get; } = [];

    public string? Failure { get; set; }

    public bool DeliversTwice { get; set; }

    public async Task RunAsync()
    {
        var sent = new SentCommands();
        var builder = BookProbe.BuilderWithIdleTimers().UseMemory();
        configure(builder);
        history.Register(builder.AddBehavior<SentCommands>().Configure(o => o.Partitions = 1));
        await using var book = await builder.OpenAsync(new Instances(null, reaction, sent));
        await history.WriteAsync(book);
        var parked = await RestAsync(book);
        Parking.Check("The reaction", Failure, parked);
        if (DeliversTwice && parked is null)
            await DeliverAgainAsync(book);
        Check(sent.Lines);
    }

    /// <summary>Waits until the reaction has seen every event, also those of the commands that it sends.</summary>
    /// <returns>Why it was parked; null when it was not.</returns>
    private async Task<DaybookException?> RestAsync(Book book)
    {
        var seen = default(JournalOffset);
        for (var rounds = 0; HeadOf(book) is var head && head > seen; rounds++)
        {
            if (rounds == MostRounds)
                throw new ScenarioException(
                    $"The reaction does not come to rest: the commands that it sends lead to further ones, {MostRounds} times by now.");
            try
            {
                await book.Projections.WaitForAsync(_name, new Position(default, head.Plus(-1))).AsTask().WaitAsync(s_patience,
                    TimeProvider.System);
            }
            catch (TimeoutException e)
            {
                throw new ScenarioException(
                    $"The reaction did not get through within {s_patience.TotalSeconds} s: {book.Projections.Status[0].Error}", e);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.PoisonEvent)
            {
                return e;
            }
            seen = head;
        }
        return null;
    }

    private async Task DeliverAgainAsync(Book book)
    {
        var (name, head) = (reaction.GetType().GetCustomAttribute<ReactionAttribute>()!.Name, HeadOf(book));
        var probe = new BookProbe(book);
        await foreach (var recorded in probe.ReadAllFor(reaction.GetType()))
        {
            if (recorded.Position.Offset >= head)
                break; // that one follows from this delivery
            if (await probe.Catalog.DecodeAsync(recorded, CancellationToken.None) is not { } body)
                continue;
            var projected = new ProjectedEvent(body, recorded);
            if (reaction.Concerns(projected))
                await reaction.ReactAsync(new ReactionContext(projected, IdempotencyId.Of(name, recorded), book), CancellationToken.None);
        }
    }

    private void Check(IReadOnlyList<string> actual)
    {
        string[] expected = [.. Expected.Select(SentCommands.Line)];
        if (expected.SequenceEqual(actual))
            return;
        var text = new StringBuilder("The reaction did not send what was expected.\n");
        ScenarioReport.Compare(text, expected, actual);
        throw new ScenarioException(text.ToString());
    }

    private static JournalOffset HeadOf(Book book) => book.Partitions[0].Head ?? default;
}
