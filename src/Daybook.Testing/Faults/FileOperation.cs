namespace Daybook.Testing.Faults;

/// <summary>The operations of a <see cref="SimulatedFileSystem"/> that can be made to fail.</summary>
public enum FileOperation
{
    /// <summary>Opening or creating a file.</summary>
    Open,

    /// <summary>Reading from a file.</summary>
    Read,

    /// <summary>Writing to a file. A failed write may still have written some of its bytes.</summary>
    Write,

    /// <summary>Reserving disk space for a file.</summary>
    Allocate,

    /// <summary>Truncating or extending a file.</summary>
    SetLength,

    /// <summary>Flushing a file to disk. After a failure, unflushed bytes never become durable, although reads still return them.</summary>
    Sync,

    /// <summary>Renaming a file.</summary>
    Rename,

    /// <summary>Deleting a file.</summary>
    Delete,

    /// <summary>Flushing a directory's entries to disk.</summary>
    SyncDirectory,

    /// <summary>Creating a folder or taking a lock.</summary>
    Prepare,
}
