namespace Daybook;

/// <summary>Sizes the buffers that belong to the process or to a store, and so have no book's budget.</summary>
internal static class HeapLimit
{
    /// <summary>A fraction of the heap's limit, within bounds. Without a limit, the machine's memory counts.</summary>
    public static int Fraction(int divisor, int least, int most) =>
        (int)Math.Clamp(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / divisor, least, most);
}
