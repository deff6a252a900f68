using Daybook.Core.Log;

namespace Daybook.Testing.Tests.Lives;

/// <summary>The order by command, worked out from all journals at once: a transaction's place is that of the first record that decides
/// or commits it.</summary>
internal sealed class CommandPlaces
{
    private readonly Dictionary<Position, int> _places = [];

    /// <summary>Events of one command have the same place. It is null below level 0.5.0, and if the decision is truncated.</summary>
    public int? Of(RecordedEvent recorded) => _places.TryGetValue(recorded.Position, out var place) ? place : null;

    public static async Task<CommandPlaces> ReadAsync(Book book)
    {
        var steps = new List<JournalStep>();
        foreach (var feed in book.Partitions.Select(each => book.OwnerOf(each.Partition).Feed))
        {
            for (var (next, end) = (feed.Start, feed.Head); next < end;)
            {
                var batch = await feed.ReadStepsAsync(next, 1000, filter: null, default);
                steps.AddRange(batch.Steps.Where(step => step.Kind is not (TransactionStep.Prepared or TransactionStep.Aborted)));
                next = batch.Next;
            }
        }
        var commands = steps.OrderBy(step => step.Number).ThenBy(step => step.Position.Partition.Value)
            .GroupBy(step => step.Kind == TransactionStep.None ? step.Position : (object)step.Transaction)
            .Where(command => command.First().Number.IsStored && command.Any(step => step.Kind != TransactionStep.Committed));
        var places = new CommandPlaces();
        foreach (var (place, command) in commands.Index())
        {
            foreach (var step in command)
                places._places[step.Position] = place;
        }
        return places;
    }
}
