namespace Daybook.Dashboard.Tests.Costs;

/// <summary>One operation whose reads are counted.</summary>
/// <param name="Name">Begins with the name of the method, or is the command line.</param>
/// <param name="Run">Runs it.</param>
internal sealed record CostCase(string Name, Func<SizedBook, Task> Run)
{
    /// <summary>Whether the book is closed when it begins.</summary>
    public bool IsClosed { get; init; }

    /// <summary>Whether it gets a copy, because it ends the book or removes something that later cases need.</summary>
    public bool IsOnCopy { get; init; }

    /// <summary>Runs first, and is not counted.</summary>
    public Func<SizedBook, Task> Prepare { get; init; } = _ => Task.CompletedTask;

    public bool Covers(string operation) => $"{Name} ".StartsWith($"{operation} ", StringComparison.Ordinal);

    public override string ToString() => $"{Name} ({(IsClosed ? "closed" : "running")})";
}
