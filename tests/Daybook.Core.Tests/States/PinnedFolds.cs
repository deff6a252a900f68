using System.Collections.Immutable;

namespace Daybook.Core.Tests.States;

/// <summary>States whose fold ids are pinned. Debug and Release builds have the same code for them. Never change or move one.</summary>
public static class PinnedFolds
{
    [EventType("pinned.added")]
    public sealed record Added(string Name, int Amount);

    public sealed record Sum(int Amount)
    {
        public static Sum Create(Added e) => new(e.Amount);

        public Sum Apply(Added e) => new(Amount + e.Amount);
    }

    [Aggregate("names", Version = 2)]
    public sealed record Names(ImmutableList<string> All)
    {
        public static Names Create(Added e) => new(ImmutableList.Create(e.Name));

        public Names Apply(Added e) => new(All.Add(e.Name));
    }

    public sealed class Tally
    {
        public int Amount { get; private set; }

        public void Apply(Added e) => Amount += e.Amount;
    }

    public sealed record Reflected(object? Amount)
    {
        public static Reflected Create(Added e) => new(typeof(Added).GetProperty(e.Name)!.GetValue(e));
    }
}
