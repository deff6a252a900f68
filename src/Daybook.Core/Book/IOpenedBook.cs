namespace Daybook;

/// <summary>Something that a host injects as <see cref="IDaybook"/> and that has the book itself.</summary>
internal interface IOpenedBook
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.Closed"/>: it is not open.</exception>
    Book Opened { get; }
}
