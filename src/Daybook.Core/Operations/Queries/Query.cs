using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Operations;

/// <summary>A question of an operator, and the route at which a node serves its report.</summary>
/// <param name="address">An ASP.NET Core route template, relative to the dashboard, and the parameters of its query string, with the
/// optional ones in brackets: <c>api/events?stream&amp;[before]</c>.</param>
internal abstract class Query(string address)
{
    public string Route { get; } = address.Split('?')[0];

    /// <summary>The parameters of the query string.</summary>
    public IReadOnlyList<(string Name, bool IsRequired)> Parameters { get; } =
        [.. address.Split('?', '&').Skip(1).Select(parameter => (parameter.Trim('[', ']'), parameter[0] != '['))];

    /// <summary>Defines a query that a stored book can answer as well as a running one.</summary>
    public static Query<TReport> OfAnyBook<TReport>(
        string address, JsonTypeInfo<TReport> json, Func<IBookSource, QueryArguments, CancellationToken, Task<TReport>> run) =>
        new(address, json, run);

    /// <summary>Defines a query that needs the processes of the book.</summary>
    public static Query<TReport> OfRunningBook<TReport>(
        string address, JsonTypeInfo<TReport> json, Func<RunningBook, QueryArguments, CancellationToken, Task<TReport>> run) =>
        new(address, json, (source, arguments, cancellationToken) => source is RunningBook book
            ? run(book, arguments, cancellationToken)
            : throw new DaybookException(ErrorCode.InvalidArgument,
                "This information is not stored in the book's ledgers. Specify a running node as http://HOST:PORT."));

    /// <summary>Runs the query and returns its report as UTF-8 JSON.</summary>
    public abstract Task<byte[]> RespondAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken);
}

/// <summary>A query with the type of its report. The node that writes the report and the tool that reads it share this type.</summary>
internal sealed class Query<TReport>(
    string address, JsonTypeInfo<TReport> json, Func<IBookSource, QueryArguments, CancellationToken, Task<TReport>> run) : Query(address)
{
    public Task<TReport> RunAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken) =>
        run(book, arguments, cancellationToken);

    public override async Task<byte[]> RespondAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken) =>
        JsonSerializer.SerializeToUtf8Bytes(await run(book, arguments, cancellationToken).ConfigureAwait(false), json);

    public TReport Read(ReadOnlySpan<byte> response) => JsonSerializer.Deserialize(response, json)!;
}

/// <summary>A <see cref="BookFeature"/> that adds queries to the <see cref="Catalog"/>.</summary>
internal interface IHasQueries
{
    IEnumerable<Query> Queries { get; }
}
