using System.Runtime.CompilerServices;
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
internal sealed class PluginCommands(IServiceProvider services, BookCatalog program, DaybookHttpOptions options)
{
    private readonly HashSet<Type> _own = [.. program.Commands];
    private readonly bool _validates = BodyAnnotations.AreOn(services);

    // What is known of a catalog ends with it, so that the types of a plugin can leave memory.
    private readonly ConditionalWeakTable<BookCatalog, Served> _served = [];

    public static void Map(RouteGroupBuilder group, BookCatalog program, DaybookHttpOptions options) =>
        group.MapPost("commands/{name}", new PluginCommands(((IEndpointRouteBuilder)group).ServiceProvider, program, options).SendAsync)
            .WithMetadata([new RequestSizeLimitAttribute(options.MaxBodyBytes), .. options.PluginPolicies])
            .WithMetadata(options.ServesPlugins ? [] : [new NotFoundRoute()])
            .ExcludeFromDescription();

    private async Task<IResult> SendAsync(string name, HttpContext context, CancellationToken cancellationToken)
    {
        var local = services.GetKeyedService<IBookHost>(options.Book)?.Local; // null in a client of silos, which has no plugins
        var book = options.SeparatesTenants ? ServedBook.Of(context) : local;
        var gateway = local is null ? null : CommandGateway.Of(local).For(book!);
        var served = In(gateway?.Catalog ?? program);
        if (!served.Catalog.CommandNames.ContainsKey(name) && !MayBeOfRemovedPlugin(gateway, context.Request))
            served.Catalog.Command(name);
        var given = CommandHeaders.OptionsOf(context.Request) with { Tenant = ServedBook.TenantOf(context) };
        var key = RequestKey.Of(context.Request, given.Tenant ?? ServedBook.KeyScopeOf(context));
        using var body = await JsonBody.BufferedAsync(context.Request).ConfigureAwait(false);
        // Rejected only after the headers are checked, as an unknown name is, so that the response does not reveal it.
        if (!served.Catalog.CommandNames.ContainsKey(name) && gateway!.Catalog.HasCommandLike(name))
            served.Catalog.Command(name);
        given = given with { Receipt = served.ReceiptOf(name, context, body) };
        Outcome outcome;
        var isWithheld = false;
        try
        {
            outcome = await gateway!.SendAsync(
                name, catalog => Read(In(catalog), name, body, context), key.Announce(), given, cancellationToken).ConfigureAwait(false);
        }
        catch (DaybookException e) when (JsonBody.TooDeep(body, e) is { } problem)
        {
            throw problem;
        }
        catch (HttpProblemException e) when (e.Status == StatusCodes.Status400BadRequest)
        {
            var retries = new CommandRetries(context, key, given);
            if (!e.IsAboutJson && await retries.OutcomeAsync(name).ConfigureAwait(false) is { } found)
                (outcome, isWithheld) = (found, retries.MayBeOfOtherUser);
            else if (await retries.RecordedAsync(served.LenientReadings(name, body, given)).ConfigureAwait(false) is var (command, id, _))
                outcome = await book!.SendAsync(command, id, given, cancellationToken).ConfigureAwait(false);
            else
                throw;
        }
        return new OutcomeResult(outcome) { Json = In(gateway!.Catalog).Json.Responses, ShowsKeys = true, IsWithheld = isWithheld };
    }

    private (Type, object) Read(Served served, string name, BufferedBody body, HttpContext context)
    {
        var type = served.Catalog.Command(name);
        var command = served.Json.Parse(body, type);
        if (_validates)
            BodyAnnotations.Check(context, command, served.Json.Strict, isCommand: true);
        return (type, command);
    }

    /// <summary>Whether a request may be the retry of a command whose handler is gone.</summary>
    private bool MayBeOfRemovedPlugin(CommandGateway? gateway, HttpRequest request) =>
        options.ServesPlugins && gateway is { CatalogMayChange: true } && request.Headers.ContainsKey(CommandHeaders.IdempotencyKey);

    private Served In(BookCatalog catalog) => _served.GetValue(catalog, _ => new Served(
        catalog.WithCommands(command => _own.Contains(command) ? options.ServesCommand(command) : options.ServesPluginCommand(command)),
        new GatewayJson(services, catalog)));

    /// <summary>The commands of one catalog that are served, and how they are read.</summary>
    private sealed record Served(BookCatalog Catalog, GatewayJson Json)
    {
        public RequestReceipt ReceiptOf(string name, HttpContext context, BufferedBody body) => new(RequestHashes.Of(context, body), null)
        {
            Privacy = Catalog.CommandNames.TryGetValue(name, out var type) ? Receipts.PrivacyOf(type) : RequestPrivacy.Marked,
        };

        public IEnumerable<Func<CommandId, ValueTask<CreatedCommand<object>>>> LenientReadings(
            string name, BufferedBody body, CommandOptions given)
        {
            foreach (var lenient in Json.Lenient)
                yield return id => new(new CreatedCommand<object>(JsonBody.Deserialize(body, Catalog.Command(name), lenient), id, given));
        }
    }
}
