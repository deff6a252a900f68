namespace Daybook;

/// <summary>Specifies how keys are formatted in stream names.</summary>
/// <remarks>
/// The formats differ only for decimals with trailing zeros, negative zeros, and times with seconds, fractions, an offset or a local kind.
/// </remarks>
public enum KeyNaming
{
    /// <summary>Equal keys always give the same stream name, and different keys give different names. New books use this format.</summary>
    Exact = 0,

    /// <summary>
    /// Formats a key with its <c>ToString</c> method in the invariant culture. Books created by Daybook 0.1.0-preview use this format.
    /// </summary>
    Preview = 1,
}
