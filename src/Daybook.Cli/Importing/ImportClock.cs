namespace Daybook.Cli.Importing;

/// <summary>The clock of a book during an import, so that events keep their times. Timeouts and leases still use real time.</summary>
internal sealed class ImportClock : TimeProvider
{
    private long _utcTicks = System.GetUtcNow().UtcTicks;

    public void Set(DateTimeOffset time) => Volatile.Write(ref _utcTicks, time.UtcTicks);

    public override DateTimeOffset GetUtcNow() => new(Volatile.Read(ref _utcTicks), TimeSpan.Zero);
}
