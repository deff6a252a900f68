using System.CommandLine;
using System.Text;
using System.Text.RegularExpressions;
using Daybook.Cli;
using Daybook.Cli.Tests;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Dashboard.Tests.Leaks;

/// <summary>Requests every GET route of the gateway and the dashboard, and runs every command of the tool that reads a book. It fails for
/// one that it does not know, or that never succeeds.</summary>
internal sealed partial class OperatorReaders(MarkedBook book)
{
    private static readonly Dictionary<string, string> s_arguments = new()
    {
        ["status"] = "", ["streams list"] = "", ["streams read"] = "{stream}", ["events find"] = "", ["events tail"] = "",
        ["aggregates show"] = "{stream}", ["aggregates diff"] = "{stream} 1 2", ["aggregates as-of"] = "{time} {stream}",
        ["outcome"] = "{id}", ["rejections"] = "{stream}", ["timeline"] = "{correlation}", ["transactions list"] = "",
        ["export"] = "--drop-pending",
        ["projections status"] = "", ["dead-letters list"] = "", ["tenants list"] = "", ["jobs"] = "", ["subscriptions list"] = "",
        ["documents show"] = "{projection} {key}", ["pauses"] = "",
    };

    /// <summary>Commands that write, or read something else than the data in a book. A group stands for its other commands.</summary>
    private static readonly HashSet<string> s_notReading =
    [
        "leases", "ledgers", "doctor", "repair", "bench", "import", "plugins", "projections", "reactions", "redact", "backup", "restore",
        "verify", "backups", "copy", "side-effects", "promote", "repartition", "upgrade", "keys", "schema", "failover", "completion",
        "complete", "transactions resolve", "dead-letters replay", "dead-letters drop", "tenants suspend", "tenants resume",
        "tenants delete", "transactions show", "delete", "subscriptions retire", "servers", "aggregates delete",
    ];

    private readonly Dictionary<string, string?> _errors = [];
    private readonly List<(string Reader, string Text)> _texts = [];

    public async Task<List<(string Reader, string Text)>> ReadAsync()
    {
        foreach (var endpoint in book.Shop.Services.GetRequiredService<EndpointDataSource>().Endpoints.OfType<RouteEndpoint>())
        {
            if (endpoint.Metadata.GetMetadata<IHttpMethodMetadata>()?.HttpMethods is ["GET"] && endpoint.RoutePattern.RawText is { } route)
                await RequestAsync(route);
        }
        foreach (var name in NamesBelow(DaybookTool.Create(_ => null, null)))
        {
            if (s_arguments.TryGetValue(name, out var arguments))
                await RunAsync(name, arguments);
            else if (!s_notReading.Contains(name) && !s_notReading.Contains(name.Split(' ')[0]))
                _errors[name] = "List its arguments, or list it as a command that does not read.";
        }
        Expect.None(_errors.Where(each => each.Value is not null).Select(each => $"{each.Key}: {each.Value}"));
        return _texts;
    }

    private static IEnumerable<string> NamesBelow(Command parent) => parent.Subcommands.SelectMany(
        command => command.Subcommands.Count == 0 ? [command.Name] : NamesBelow(command).Select(name => $"{command.Name} {name}"));

    [GeneratedRegex(@"\{\**(\w+)[^}]*\}")]
    private static partial Regex Placeholder();

    [GeneratedRegex("^data: ?{\"stream\":\"(firm|patron|desk)/[a-z]")]
    private static partial Regex UnscopedEvent();

    private async Task RequestAsync(string route)
    {
        var parameters = Core.Operations.Catalog.Queries
            .FirstOrDefault(query => route.EndsWith($"/{query.Route}", StringComparison.Ordinal))
            ?.Parameters.Where(each => each.IsRequired).Select(each => $"{each.Name}={{{each.Name}}}")
            ?? (route.EndsWith("/aggregates", StringComparison.Ordinal) ? ["id={plain}"] : []);
        foreach (var address in Expand($"{route}?{string.Join('&', parameters)}", Uri.EscapeDataString))
        {
            using var response = await book.Shop.Client.GetAsync(address, HttpCompletionOption.ResponseHeadersRead);
            var text = response.Content.Headers.ContentType?.MediaType == "text/event-stream" ? await ReadEventsAsync(response)
                : await response.Content.ReadAsStringAsync();
            // A population has only some of the categories.
            Note(route, text, response.IsSuccessStatusCode || route.EndsWith("{**key}", StringComparison.Ordinal));
        }
    }

    private async Task<string> ReadEventsAsync(HttpResponseMessage response)
    {
        using var limit = new CancellationTokenSource(Wait.Limit);
        using var reader = new StreamReader(await response.Content.ReadAsStreamAsync());
        var text = new StringBuilder();
        var events = book.Book.Streams.ReadAllAsync().Where(e => !e.Recorded.Stream.Value.Contains('@', StringComparison.Ordinal)
            && e.Recorded.Type.StartsWith("marked.", StringComparison.Ordinal));
        for (var left = await events.CountAsync(); left > 0 && await reader.ReadLineAsync(limit.Token) is { } line; text.AppendLine(line))
            left -= UnscopedEvent().IsMatch(line) ? 1 : 0;
        return text.ToString();
    }

    private async Task RunAsync(string name, string arguments)
    {
        foreach (var place in new[] { $"{book.Shop.Address}", book.Folder }.OfType<string>())
        {
            foreach (var line in Expand($"{name} {arguments}", value => value))
            {
                var (code, output) = await InProcessTool.ToolAsync(
                    [.. line.Split(' ', StringSplitOptions.RemoveEmptyEntries), "--book", place]);
                Note(name, output, code is 0 or 1);
            }
        }
    }

    private void Note(string reader, string text, bool hasSucceeded)
    {
        _texts.Add((reader, text));
        _errors[reader] = hasSucceeded ? null : _errors.GetValueOrDefault(reader, text);
    }

    private IEnumerable<string> Expand(string template, Func<string, string> escape) =>
        Placeholder().Match(template) is { Success: true } found
        ? ValuesOf(found.Groups[1].Value)
            .SelectMany(value => Expand(template.Replace(found.Value, escape(value), StringComparison.Ordinal), escape))
        : [template];

    private IEnumerable<string> ValuesOf(string name) => name switch
    {
        "stream" or "streams" => book.Marked.Streams.Select(book.Marked.Stored).Append(book.Control.Stored(book.Control.Stream))
            .Select(stream => stream.Value),
        "id" => book.Marked.Commands.Select(each => book.Marked.Stored(each.Id)).Append(book.Control.Stored(book.Control.Commands[0].Id))
            .Select(id => $"{id}"),
        "plain" => [book.Marked.Stream.Value],
        "key" => [.. book.Marked.Keys, "front"],
        "partition" => book.Book.Partitions.Select(each => $"{each.Partition}"),
        "projection" => ["firm"],
        "version" => ["1"],
        "time" => [$"{DateTime.UtcNow.AddSeconds(1):s}Z"],
        "correlation" => [Population.Correlation],
        "name" => ["actions.js"],
        _ => throw new InvalidOperationException($"Supply values for '{name}'."),
    };
}
