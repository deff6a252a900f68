namespace Daybook.Servers.Histories.Serializability;

/// <summary>The reason why a serializability check must order one recorded transaction before another.</summary>
[Flags]
public enum DependencyKind
{
    /// <summary>Nothing requires one of the two transactions to be ordered before the other.</summary>
    None = 0,

    /// <summary>
    /// One transaction must precede another because it appended to the same test list first: a write-write (ww) dependency.
    /// </summary>
    WriteWrite = 1,

    /// <summary>One transaction must precede another that read a value that it wrote: a write-read (wr) dependency.</summary>
    WriteRead = 2,

    /// <summary>
    /// One transaction must precede another because its read did not see the other's write: a read-write (rw) dependency.
    /// </summary>
    ReadWrite = 4,

    /// <summary>One transaction must precede another because the same test client completed it before starting the other.</summary>
    Process = 8,

    /// <summary>One transaction must precede another because it completed before the other started.</summary>
    RealTime = 16,
}
