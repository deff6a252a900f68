using Daybook.Benchmarks;

namespace Daybook.Peers;

/// <summary>A system with one kind of work for it.</summary>
/// <param name="Name">As it stands in the results.</param>
/// <param name="Storage">Where an operation's effects are once it is answered: <c>disk</c> if they survive a power cut,
/// <c>memory</c> if they end with the process.</param>
/// <param name="StartAsync">Starts it in an empty folder, with the accounts that the work needs.</param>
internal sealed record SystemUnderTest(string Name, string Storage, Func<BenchmarkArguments, string, Task<RunningSystem>> StartAsync)
{
    /// <summary>Which exceptions mean that an operation was aborted, so that a client would try it again. None by default.</summary>
    public Func<Exception, bool> IsAbort { get; init; } = _ => false;

    /// <summary>Whether its transfers cannot charge a fee, so that it is left out with <c>--fee</c>.</summary>
    public bool LacksFees { get; init; }
}

/// <summary>A system that has been started.</summary>
/// <param name="operation">One operation, by the client of that number.</param>
/// <param name="parts">What ends with it, in the order in which it was started.</param>
internal sealed class RunningSystem(Func<int, ValueTask> operation, params IAsyncDisposable[] parts) : IAsyncDisposable
{
    public Func<int, ValueTask> Operation => operation;

    public async ValueTask DisposeAsync()
    {
        foreach (var part in parts.Reverse())
            await part.DisposeAsync();
    }
}
