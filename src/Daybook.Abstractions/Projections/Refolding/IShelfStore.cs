namespace Daybook.Projections;

/// <summary>Temporary storage for the JSON of a refold. Keys are in the order of their code points. Not thread-safe.</summary>
internal interface IShelfStore : IDisposable
{
    byte[]? Read(string key);

    void Write(string key, ReadOnlySpan<byte> json);

    void Delete(string key);

    /// <summary>Returns the entries from a key on. Nothing else may be called until the enumeration has ended.</summary>
    IEnumerable<(string Key, byte[] Json)> ReadFrom(string key);
}
