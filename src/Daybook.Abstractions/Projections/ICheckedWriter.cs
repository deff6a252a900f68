namespace Daybook.Projections;

/// <summary>A writer that can tell at the start of a process what would park its projection once it owned a partition.</summary>
internal interface ICheckedWriter
{
    /// <summary>Checks what depends on the program alone. Does no I/O.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the projection can never run.</exception>
    void CheckCode();

    /// <summary>Compares the code with what the sink has stored under its version. Claims nothing, and changes no read model.</summary>
    /// <returns>Why the code needs another version or name; null if it does not.</returns>
    /// <exception cref="DaybookException">The sink cannot be read now.</exception>
    ValueTask<DaybookException?> CompareAsync(CancellationToken cancellationToken);
}
