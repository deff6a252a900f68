namespace Daybook;

/// <summary>Specifies how an aggregate's key, such as a number or a date, is converted to text in the name of its event stream.</summary>
/// <remarks>
/// The formats differ only for decimals with trailing zeros, negative zeros, and times with seconds, fractions, an offset or a local kind.
/// </remarks>
public enum KeyNaming
{
    /// <summary>
    /// Formats aggregate keys so that equal keys, such as 1.0 and 1.00, give the same stream name, and different keys never do. New books
    /// use this format.
    /// </summary>
    Exact = 0,

    /// <summary>
    /// Formats a key with its <c>ToString</c> method in the invariant culture. Books created by Daybook 0.1.0-preview use this format.
    /// </summary>
    Preview = 1,
}
