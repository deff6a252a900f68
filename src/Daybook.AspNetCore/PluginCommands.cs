using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Hosting;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Mvc;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>Serves the commands that have no endpoint of their own: those of plugins, which come and go while the book runs.</summary>
/// <param name="services">The container of the application.</param>
/// <param name="program">What the program itself has registered.</param>
/// <param name="options">What is served.</param>
internal sealed class PluginCommands(IServiceProvider services, BookModel program, DaybookHttpOptions options)
{
    private readonly HashSet<Type> _own = [.. program.Commands.Select(command => command.CommandType)];

    // What is known of a model ends with it, so that the types of a plugin can leave memory.
    private readonly ConditionalWeakTable<BookModel, Served> _models = [];

    public static void Map(RouteGroupBuilder group, BookModel program, DaybookHttpOptions options) =>
        group.MapPost("commands/{name}", new PluginCommands(((IEndpointRouteBuilder)group).ServiceProvider, program, options).SendAsync)
            .WithMetadata([new RequestSizeLimitAttribute(options.MaxBodyBytes), .. options.PluginPolicies])
            .ExcludeFromDescription();

    private async Task<IResult> SendAsync(string name, HttpContext context, CancellationToken cancellationToken)
    {
        // null in a client of silos, which has no plugins
        var book = services.GetKeyedService<HostedBook>(options.Book)?.Opened.Client;
        var served = In(book?.Models.Now ?? program);
        if (!served.Names.Known.ContainsKey(name) && !MayBeOfRemovedPlugin(book, context.Request))
            served.Names.Find(name);
        var given = CommandHeaders.OptionsOf(context.Request) with { Tenant = options.TenantOf(context) };
        var key = RequestKey.Of(context.Request, given.Tenant);
        using var body = await JsonBody.BufferedAsync(context.Request).ConfigureAwait(false);
        // Rejected only after the headers are checked, as an unknown name is, so that the response does not reveal it.
        if (!served.Names.Known.ContainsKey(name) && IsRegistered(name, book!.Models.Now))
            served.Names.Find(name);
        Outcome outcome;
        try
        {
            outcome = await book!.SendAsync(model => In(model).Read(name, body), key.Announce(), given, name, cancellationToken)
                .ConfigureAwait(false);
        }
        catch (HttpProblemException e) when (e.Status == StatusCodes.Status400BadRequest)
        {
            var retries = new CommandRetries(context, key, given);
            if (!e.IsAboutJson && await retries.OutcomeAsync(name).ConfigureAwait(false) is { } found)
                outcome = found;
            else if (await retries.RecordedAsync(served.LenientReadings(name, body)).ConfigureAwait(false) is var (command, id))
                outcome = await book!.SendAsync(command, id, given, cancellationToken).ConfigureAwait(false);
            else
                throw;
        }
        return new OutcomeResult(outcome) { Json = In(book!.Models.Now).Json.Responses };
    }

    /// <summary>Whether a request may be the retry of a command whose handler is gone.</summary>
    private bool MayBeOfRemovedPlugin(BookClient? book, HttpRequest request) =>
        options.ServesPlugins && book is { Models.MayChange: true } && request.Headers.ContainsKey(CommandHeaders.IdempotencyKey);

    private static bool IsRegistered(string name, BookModel model) =>
        model.Commands.Any(command => CommandFingerprint.NameOf(command.CommandType) == RecordedOutcomes.ShortName(name));

    private Served In(BookModel model) => _models.GetValue(model, _ => new Served(
        new CommandNames([.. model.Commands.Where(command => _own.Contains(command.CommandType)
            ? options.ServesCommand(command.CommandType)
            : options.ServesPluginCommand(command.CommandType))]),
        new GatewayJson(services, model)));

    /// <summary>The commands of one model that are served, and how they are read.</summary>
    private sealed record Served(CommandNames Names, GatewayJson Json)
    {
        public SentCommand Read(string name, MemoryStream body) => Names.Find(name).Accept(new Reader(body, Json, Lenient: null));

        public IEnumerable<Func<CommandId, object>> LenientReadings(string name, MemoryStream body) => Json.Lenient.Select(
            lenient => (Func<CommandId, object>)(_ => Names.Find(name).Accept(new Reader(body, Json, lenient)).Command));
    }

    private sealed record Reader(MemoryStream Body, GatewayJson Json, JsonSerializerOptions? Lenient) : ICommandVisitor<SentCommand>
    {
        public SentCommand Visit<TCommand>(CommandBinding<TCommand> binding)
            where TCommand : notnull => new SentCommand<TCommand>(
                binding, Lenient is null ? Json.Parse<TCommand>(Body) : JsonBody.Deserialize<TCommand>(Body, Lenient));
    }
}
