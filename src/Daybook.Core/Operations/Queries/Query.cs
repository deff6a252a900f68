using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Operations;

/// <summary>A question of an operator, and the route at which a node serves its report.</summary>
/// <param name="route">An ASP.NET Core route template, relative to the dashboard.</param>
internal abstract class Query(string route)
{
    public string Route => route;

    /// <summary>Defines a query that a stored book can answer as well as a running one.</summary>
    public static Query<TReport> OfAnyBook<TReport>(
        string route, JsonTypeInfo<TReport> json, Func<IBookSource, QueryArguments, CancellationToken, Task<TReport>> run) =>
        new(route, json, run);

    /// <summary>Defines a query that needs the processes of the book.</summary>
    public static Query<TReport> OfRunningBook<TReport>(
        string route, JsonTypeInfo<TReport> json, Func<RunningBook, QueryArguments, CancellationToken, Task<TReport>> run) =>
        new(route, json, (source, arguments, cancellationToken) => source is RunningBook book
            ? run(book, arguments, cancellationToken)
            : throw new DaybookException(ErrorCode.InvalidArgument,
                "The ledgers of a book do not show this. Name a node that runs it as http://HOST:PORT."));

    /// <summary>Runs the query and returns its report as UTF-8 JSON.</summary>
    public abstract Task<byte[]> RespondAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken);
}

/// <summary>A query with the type of its report. The node that writes the report and the tool that reads it share this type.</summary>
internal sealed class Query<TReport>(
    string route, JsonTypeInfo<TReport> json, Func<IBookSource, QueryArguments, CancellationToken, Task<TReport>> run) : Query(route)
{
    public Task<TReport> RunAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken) =>
        run(book, arguments, cancellationToken);

    public override async Task<byte[]> RespondAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken) =>
        JsonSerializer.SerializeToUtf8Bytes(await run(book, arguments, cancellationToken).ConfigureAwait(false), json);

    public TReport Read(ReadOnlySpan<byte> response) => JsonSerializer.Deserialize(response, json)!;
}
