namespace Daybook;

/// <summary>
/// How keys are spelled in the names of streams. The namings differ only for decimals with trailing zeros, negative zeros, and times with
/// seconds, fractions, an offset or a local kind.
/// </summary>
public enum KeyNaming
{
    /// <summary>Equal keys have one spelling, and different keys have different ones. New books use this naming.</summary>
    Exact = 0,

    /// <summary>The key's <c>ToString</c> in the invariant culture. Books that 0.1.0-preview created use this naming.</summary>
    Preview = 1,
}
