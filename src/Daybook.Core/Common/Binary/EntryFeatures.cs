namespace Daybook.Core.Common;

/// <summary>What a reader must understand to read a journal entry. The values are stored; see docs/internals/journal-format.md.</summary>
[Flags]
internal enum EntryFeatures : ushort
{
    None = 0,

    /// <summary>Expired events are left out.</summary>
    Sparse = 1,

    /// <summary>Headers of the application, or attributes of events.</summary>
    Headers = 2,

    /// <summary>The result of a command.</summary>
    Results = 4,

    /// <summary>Encrypted values outside events. An older reader would take the ciphertext for the value.</summary>
    SealedValues = 8,

    /// <summary>Several prepared transactions on one stream, or one end for several transactions.</summary>
    Batches = 16,

    /// <summary>Records whose length changed after they were written.</summary>
    Resized = 32,

    /// <summary>Records of a deleted tenant were removed.</summary>
    Removed = 64,

    /// <summary>The sequence numbers of the records follow the last one.</summary>
    Sequenced = 128,

    /// <summary>Claims of command ids.</summary>
    Claims = 256,
}
