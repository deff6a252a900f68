namespace Daybook.Postgres.Watching;

/// <summary>Something that this process is doing on one connection. It ends when it is disposed of.</summary>
/// <param name="watch">Watches it.</param>
/// <param name="schema">The schema that its transactions belong to.</param>
/// <param name="ticket">A random number that identifies its transactions on the server.</param>
/// <param name="wanted">Cancelled when its result is no longer wanted.</param>
internal sealed class WatchedWork(TransactionWatch watch, string schema, int ticket, CancellationToken wanted) : IDisposable
{
    private readonly long _began = TimeProvider.System.GetTimestamp();

    internal string Schema => schema;

    internal int Ticket => ticket;

    /// <summary>Whether its commits look for new objects that another role should own.</summary>
    internal bool HandsOver { get; set; }

    internal TimeSpan Age => TimeProvider.System.GetElapsedTime(_began);

    /// <summary>False for a projection that ignores its cancellation. It must not keep the next owner waiting.</summary>
    internal bool IsWanted => !wanted.IsCancellationRequested;

    public void Dispose() => watch.End(this);
}
