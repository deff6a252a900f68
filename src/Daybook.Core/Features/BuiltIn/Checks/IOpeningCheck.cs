using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>The point at which a feature compares the code with a book that has just opened. <see cref="OpeningChecks"/> runs it, and
/// disposes it if it is <see cref="IAsyncDisposable"/>.</summary>
/// <remarks>The process may already be serving, so a check cannot refuse a model. That is the job of the book's admission.</remarks>
internal interface IOpeningCheck
{
    /// <summary>Identifies the part of a model that the check depends on. When a plugin changes it, the checks run again.</summary>
    string? InputOf(BookModel model) => null;

    /// <summary>Runs the check. If it throws, all checks are retried.</summary>
    /// <returns>False if the later checks must not run.</returns>
    Task<bool> RunAsync(CancellationToken cancellationToken);
}
