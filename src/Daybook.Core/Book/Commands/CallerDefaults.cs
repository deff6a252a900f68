using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook;

/// <summary>The options that an endpoint's settings give to every command that its code sends, unless the command has its own. They flow
/// with the execution context, so they do not depend on how the code got the book, or on what it passes.</summary>
/// <param name="waitFor">See <see cref="CommandOptions.WaitFor"/>.</param>
/// <param name="user">See <see cref="CommandOptions.User"/>.</param>
/// <param name="books">All books of the host.</param>
internal sealed class CallerDefaults(IReadOnlyList<string>? waitFor, string? user, IReadOnlyList<IBookHost> books) : IDisposable
{
    private static readonly AsyncLocal<CallerDefaults?> s_current = new();

    private readonly string? _user = user;
    private volatile bool _hasEnded;

    /// <summary>Null outside of such an endpoint, and in background work that a request has started.</summary>
    public static CallerDefaults? Current =>
        s_current.Value is { _hasEnded: false } current && Job.Current is null && CommandCause.Time == 0 ? current : null;

    /// <summary>The options with the caller's user.</summary>
    public static CommandOptions? Fill(CommandOptions? options) =>
        options?.User is null && Current?._user is { } caller ? (options ?? CommandOptions.None) with { User = caller } : options;

    /// <summary>Applies to the calling method and all that it starts, until the result is disposed.</summary>
    public IDisposable Enter() => s_current.Value = this;

    /// <summary>The projections that one book waits for. Those of other books are left out, but a name that no book has is not.</summary>
    public IReadOnlyList<string>? WaitedIn(Func<string, bool> mayExist) => books.Count < 2 || waitFor is null or [] ? waitFor
        : waitFor.Where(name => mayExist(name) || books.All(book => book.Local?.Running.MayHave(name) == false)).ToList() is [_, ..] own
            ? own
            : null;

    public void Dispose() => _hasEnded = true;
}
