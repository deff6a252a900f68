namespace Daybook.Core.Operations;

/// <summary>The arguments of a query as text, from a route, a query string or a command line.</summary>
/// <param name="find">Looks up an argument; null if it was not given.</param>
/// <param name="notFound">Creates the caller's error for an argument that names something the book does not have.</param>
internal sealed class QueryArguments(Func<string, string?> find, Func<string, Exception> notFound)
{
    public static QueryArguments Of((string Name, string? Value)[] given) =>
        new(name => Array.Find(given, argument => argument.Name == name).Value, Invalid);

    public string? Text(string name) => find(name);

    /// <summary>An empty field of a form counts as missing.</summary>
    public string? NonEmpty(string name) => find(name) is { Length: > 0 } text ? text : null;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the argument is malformed.</exception>
    public T? Optional<T>(string name)
        where T : struct, IParsable<T> =>
        find(name) is { } text ? Parse<T>(name, text) : null;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the argument is missing or malformed.</exception>
    public T Required<T>(string name)
        where T : IParsable<T> =>
        Parse<T>(name, find(name) ?? throw Invalid($"The argument '{name}' is required."));

    public Exception NotFound(string message) => notFound(message);

    private static T Parse<T>(string name, string text)
        where T : IParsable<T> =>
        TypedText.TryParse<T>(text, out var value) ? value : throw Invalid($"'{text}' is not a valid '{name}'.");

    private static DaybookException Invalid(string message) => new(ErrorCode.InvalidArgument, message);
}
