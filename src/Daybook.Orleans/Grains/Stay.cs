namespace Daybook.Orleans.Grains;

/// <summary>How long a grain has been active on this silo. It must not migrate again as soon as it has arrived.</summary>
/// <remarks>
/// Orleans sends one batch of migrations at a time to each silo, and confirms it when it sees all its grains active there. A grain that
/// turns back before that waits for its own earlier activation, which waits for the confirmation. Until Orleans' timeout of 30 s no other
/// grain can move between the two silos.
/// </remarks>
/// <param name="time">Measures the stay, which begins now.</param>
internal readonly struct Stay(TimeProvider time)
{
    private static readonly TimeSpan s_shortest = TimeSpan.FromSeconds(1);

    private readonly long _began = time.GetTimestamp();

    /// <summary>Whether the grain may migrate.</summary>
    public bool MayEnd => time.GetElapsedTime(_began) >= s_shortest;
}
