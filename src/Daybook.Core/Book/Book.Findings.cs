namespace Daybook;

public sealed partial class Book
{
    /// <summary>What its checks of keys and unique values have found.</summary>
    internal CheckFindings Findings { get; } = new();
}
