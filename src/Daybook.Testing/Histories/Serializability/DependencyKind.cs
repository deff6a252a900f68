namespace Daybook.Testing.Histories.Serializability;

/// <summary>Why one transaction must come before another.</summary>
[Flags]
public enum DependencyKind
{
    /// <summary>No dependency.</summary>
    None = 0,

    /// <summary>Write-write (ww): the second transaction appended to the same list after the first.</summary>
    WriteWrite = 1,

    /// <summary>Write-read (wr): the second transaction read what the first appended.</summary>
    WriteRead = 2,

    /// <summary>Read-write (rw): the first transaction's read did not see what the second appended.</summary>
    ReadWrite = 4,

    /// <summary>The same test client started the second transaction after the first had completed.</summary>
    Process = 8,

    /// <summary>The second transaction was invoked after the first had completed.</summary>
    RealTime = 16,
}
