using System.Collections.Concurrent;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Testing.Tests.Ordering;

/// <param name="First">A bell.</param>
/// <param name="Second">Another.</param>
/// <param name="Third">A third.</param>
/// <param name="Pattern">Which of them get the events, as digits from 0 to 2.</param>
/// <param name="Number">The number of the command.</param>
public sealed record Peal(int First, int Second, int Third, string Pattern, int Number);

/// <summary>Commands that emit in another order than they name their aggregates.</summary>
public static class Peals
{
    private static readonly string[] s_patterns = ["0", "01", "10", "21", "010", "1021", "002211"];

    public static Decision Handle(Peal command, Bell? first, Bell? second, Bell? third)
    {
        int[] named = [command.First, command.Second, command.Third];
        var bells = command.Pattern.Select(digit => named[digit - '0']).ToList();
        var decision = Decision.On(bells[0]).Emit(new Rang(command.Number, 0));
        for (var part = 1; part < bells.Count; part++)
            decision = decision.On(bells[part]).Emit(new Rang(command.Number, part));
        return decision;
    }

    /// <summary>Sends a hundred at once. Half of them share two bells, and so run in batches.</summary>
    internal static Task SendAsync(Book book, int round = 0) => Task.WhenAll(Enumerable.Range(round * 100, 100).Select(async number =>
    {
        var first = number % 2 == 0 ? 0 : number * 3;
        var peal = new Peal(first, first + 1, (number * 3) + 2, s_patterns[number % s_patterns.Length], number);
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(peal, new(Guid.NewGuid())));
    }));
}

/// <summary>What a reaction has handled, across restarts.</summary>
public sealed class Hearing : IServiceProvider
{
    public ConcurrentQueue<(object Body, RecordedEvent Recorded)> Events { get; } = [];

    public Rang? FailsAt { get; set; }

    public IEnumerable<Rang> Rings => Events.Select(each => (Rang)each.Body);

    public object? GetService(Type serviceType) => serviceType == typeof(Hearing) ? this : null;
}

[Reaction("ear", Start = ReactionStart.Beginning)]
public class Ear(Hearing hearing) : IReaction
{
    public bool Concerns(ProjectedEvent projected) => true;

    public ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken)
    {
        if (context.Event.Equals(hearing.FailsAt))
            throw new InvalidOperationException("The bell is cracked.");
        hearing.Events.Enqueue((context.Event, context.Recorded));
        return default;
    }
}

[Reaction("ear", Start = ReactionStart.Beginning, InOrder = true)]
public sealed class OrderedEar(Hearing hearing) : Ear(hearing);
