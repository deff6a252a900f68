using Daybook.Coordination;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook;

/// <summary>
/// What an adapter such as HTTP or MediatR needs beyond <see cref="IDaybook"/> to send commands. Mostly that concerns retries: if a
/// retry fails before it reaches its partition, the recorded outcome of the first attempt takes precedence
/// (docs/design/command-ids.md#recorded-outcomes).
/// </summary>
/// <param name="client">Sends the commands.</param>
/// <param name="scope">Where their keys and ids are.</param>
internal sealed class CommandGateway(BookClient client, TenantScope scope = default)
{
    /// <summary>The tenant, correlation and cause that the running reaction passes on to commands; null outside of a reaction.</summary>
    public static CommandOptions? AmbientOptions => CurrentReaction.Options;

    /// <summary>The attempt of a reaction that the calling code runs in; null outside of one.</summary>
    public static RunningReaction? Reaction =>
        CurrentReaction.Running is var (_, _, context, delivery, book) ? new RunningReaction(context, delivery, book) : null;

    /// <summary>What is registered at the moment, including plugins.</summary>
    public BookCatalog Catalog => BookCatalog.Of(client.Models.Now);

    /// <summary>Whether commands can be added and removed while the book runs.</summary>
    public bool CatalogMayChange => client.Models.MayChange;

    /// <summary>Whether a request failed because the book waits for an operator.</summary>
    public static bool IsStop(DaybookException error) => BookStop.AwaitsOperator(error);

    /// <inheritdoc cref="MissedRemoval.IsCauseOf"/>
    public static bool IsMissedRemoval(DaybookException error) => MissedRemoval.IsCauseOf(error);

    public static CommandGateway Of(Book book) => book.Client.Gateway;

    /// <inheritdoc cref="IBookHost.ConnectedAsync"/>
    public static async ValueTask<CommandGateway> OfAsync(IBookHost host, CancellationToken cancellationToken) =>
        (await host.ConnectedAsync(cancellationToken).ConfigureAwait(false)).Gateway;

    /// <summary>The tenant whose scope the calling code has entered last, for whichever book; null for none.</summary>
    public static string? InnermostTenant => AmbientTenant.Innermost.Tenant;

    /// <inheritdoc cref="CallerDefaults"/>
    public static IDisposable EnterDefaults(IReadOnlyList<string>? waitFor, string? user, IReadOnlyList<IBookHost> books) =>
        new CallerDefaults(waitFor, user, books).Enter();

    /// <summary>Whether <see cref="TenantExtensions.ForTenant"/> works on a book.</summary>
    public static bool SeparatesTenants(IDaybook book) => ITenantHost.Behind(book) is not null;

    /// <summary>Whether the application has declared tenants.</summary>
    public static bool RequiresTenant(IBookHost host) => host.Ambient.IsRequired;

    /// <summary>The book for data that belongs to no tenant, such as that of grains.</summary>
    public static IDaybook WithoutTenant(IDaybook book, IBookHost host) =>
        RequiresTenant(host) ? new TenantBook(book, host, default) : book;

    /// <summary>The book, limited to the tenant whose event is being handled, or else to that of the calling code.</summary>
    /// <param name="book">The book.</param>
    /// <param name="options">What the event passes on to commands; null outside of a reaction.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the caller has left the event's tenant.</exception>
    public static IDaybook InScope(IDaybook book, CommandOptions? options)
    {
        if (options is null || TenantScope.Of(options) is not { IsNone: false } scope)
            return AmbientTenant.IsAnyEntered && book.GetCurrentTenant() is { } current ? book.ForTenant(current) : book;
        var own = book.ForTenant(scope.Tenant!);
        return own.Host.Ambient.Active is { } active && active != scope ? throw TenantBook.OfOtherTenant() : own;
    }

    /// <summary>The gateway for the commands that the calling code sends to a book.</summary>
    public CommandGateway For(IDaybook book) =>
        (book is TenantBook own ? own.Scope : client.Models.Ambient.DataScope) is { IsNone: false } tenant
            ? new(client, tenant)
            : this;

    /// <summary>A condition that holds for a set of versions, like the preconditions of HTTP.</summary>
    /// <param name="allowed">The versions that satisfy it; null for all but the excluded ones.</param>
    /// <param name="excluded">The versions that do not.</param>
    public static ExpectedVersion Expect(IEnumerable<long>? allowed, IReadOnlyCollection<long> excluded) =>
        allowed is null ? VersionConditions.NoneOf(excluded) : VersionConditions.OneOf([.. allowed.Except(excluded)]);

    /// <summary>Makes commands that are sent with an id fall back to the id that earlier releases derived from the same idempotency key.
    /// It applies until the calling async method returns.</summary>
    /// <param name="id">The id.</param>
    /// <param name="former">The earlier id.</param>
    /// <param name="tenant">The tenant that was recorded with it; null for that of the command.</param>
    public static void SetFormerId(CommandId id, CommandId former, string? tenant) => FormerIds.Set(id, new(former, tenant));

    /// <summary>Keeps other users from getting the outcome of the command that is sent with an id. It applies until the calling async
    /// method returns.</summary>
    public static void SetSender(CommandId id, string user) => IdSenders.Set(id, user);

    /// <summary>Options by which a retry is recognized by its request, because its command may have other content by then.</summary>
    /// <param name="options">The other options.</param>
    /// <param name="body">The body of the request.</param>
    /// <param name="origin">Its address and its sender.</param>
    public static CommandOptions IdentifiedBy<TBody>(CommandOptions options, TBody body, string origin) => options with
    {
        RequestHash = HashMix.Mix(HashMix.Chain(new CommandFingerprint.For<TBody>().Of(body), HashMix.Text(origin))) | (1UL << 63),
    };

    /// <summary>Masks all texts and long numbers of a JSON value in a text.</summary>
    public static Func<string, string> MaskOf(ReadOnlySpan<byte> json)
    {
        var values = JsonTexts.In(json, withNumbers: true);
        return text => JsonTexts.Redact(text, values);
    }

    /// <inheritdoc cref="PersonalContent.MayBeIn"/>
    public static bool MayHoldPersonalData(Type type, bool onlyMarks = false)
    {
        if (TypeReflection.IsSupported)
            return PersonalContent.MayBeIn(type, onlyMarks);
        return true;
    }

    /// <inheritdoc cref="RecordedOutcomes.MayOverrule"/>
    public static bool MayOverrule(Exception failure, CancellationToken cancellationToken) =>
        RecordedOutcomes.MayOverrule(failure, cancellationToken);

    /// <summary>Whether a behavior authorizes, and so must run even for a retry.</summary>
    public static bool Authorizes(Type behavior) => new BehaviorRole(behavior).Authorizes;

    /// <summary>Sends a command by name. It is read again if the catalog changes before the command is decided.</summary>
    /// <param name="name">The name, by which a recorded outcome is found if the handler has been removed.</param>
    /// <param name="read">Finds the type of the command in a catalog, and deserializes the command.</param>
    /// <param name="id">Its id.</param>
    /// <param name="options">Its options.</param>
    /// <param name="cancellationToken">Has an effect until it is sent to its partition.</param>
    public ValueTask<Outcome> SendAsync(string name, Func<BookCatalog, (Type Type, object Command)> read, CommandId id,
        CommandOptions options, CancellationToken cancellationToken)
    {
        return client.Replies.NamesFor(options) is { } names
            ? client.Replies.SendAsync(names, DecideAsync, options, cancellationToken)
            : DecideAsync(options);

        async ValueTask<Outcome> DecideAsync(CommandOptions given) => scope.Local(await client.SendAsync(model =>
        {
            var (type, command) = read(BookCatalog.Of(model));
            return SentCommand.Of(model, type, command);
        }, scope.Qualify(id), scope.Qualify(given), name, cancellationToken).ConfigureAwait(false), id);
    }

    /// <summary>Whether a command must be sent with its former id, because its tenant has used that id.</summary>
    public ValueTask<bool> HasUsedFormerIdAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions options, CancellationToken cancellationToken)
        where TCommand : notnull => FormerIds.Of(id) is { } former && TryBind(command) is { } bound
        ? client.Recorded.HasUsedAsync(bound, former, options, cancellationToken)
        : new(false);

    /// <summary>Whether the same sender's command has a recorded outcome, so that sending it has no second effect.</summary>
    public async ValueTask<bool> IsRecordedAsync<TCommand>(
        TCommand command, CommandId id, CommandOptions options, CancellationToken cancellationToken)
        where TCommand : notnull =>
        TryBind(command) is { } bound
        && await client.Recorded.OfAsync(bound, scope.Qualify(id), scope.Qualify(options), checksSender: true, cancellationToken)
            .ConfigureAwait(false) is not null;

    /// <summary>The recorded outcome of a command that cannot be created, found by its name; null if there is none.</summary>
    public async ValueTask<Outcome?> FindOutcomeAsync(
        string name, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
        await client.Recorded.OfNameAsync(name, scope.Qualify(id), scope.Qualify(options), cancellationToken).ConfigureAwait(false)
            is { } outcome
            ? await client.Replies.HoldAsync(client.Replies.NamesFor(options), scope.Local(outcome, id), cancellationToken)
                .ConfigureAwait(false)
            : null;

    /// <summary>Runs the pipeline of another library. If it fails for a command that was accepted before, and not because access is
    /// denied, the command is sent again without it.</summary>
    /// <param name="command">The command.</param>
    /// <param name="id">Its id.</param>
    /// <param name="pipeline">Sends it through all behaviors.</param>
    /// <param name="behaviors">Their classes. It is enumerated only after a failure.</param>
    /// <param name="rejectionOf">The reason in a response that is a rejection; null for other responses.</param>
    /// <param name="resend">Sends it through only the behaviors that <see cref="Authorizes"/> recognizes.</param>
    /// <param name="cancellationToken">The sender's token.</param>
    public async Task<TResponse> RunPipelineAsync<TCommand, TResponse>(TCommand command, CommandId id, Func<Task<TResponse>> pipeline,
        IEnumerable<Type> behaviors, Func<TResponse, string?> rejectionOf, Func<Task<TResponse>> resend,
        CancellationToken cancellationToken)
        where TCommand : notnull
    {
        // Looked up first: afterwards, a first attempt whose behavior failed late would look like a retry.
        var wasAccepted = await client.Recorded.OfAsync(SentCommand.Of(client.Models.Now, command), scope.Qualify(id),
            scope.Qualify(CommandOptions.None), checksSender: false, cancellationToken).ConfigureAwait(false) is Outcome.Accepted;
        try
        {
            var response = await pipeline().ConfigureAwait(false);
            if (!wasAccepted || rejectionOf(response) is not { } reason || !MayOverruleAmong(reason, behaviors))
                return response;
        }
        catch (Exception e) when (wasAccepted && !RecordedOutcomes.IsCancellation(e, cancellationToken))
        {
            if (!MayOverruleAmong(e, behaviors))
                throw;
            var recorded = await resend().ConfigureAwait(false); // throws if it was a behavior that authorizes
            CommandPassage.LogOverruled(client.Models.Objects.Logger, e, typeof(TCommand).Name, id);
            return recorded;
        }
        return await resend().ConfigureAwait(false);
    }

    private static bool MayOverruleAmong(object failure, IEnumerable<Type> behaviors) =>
        !AccessDenial.IsAmong(failure, [.. behaviors.Select(type => new BehaviorRole(type))]);

    /// <summary>Null if the command has no handler.</summary>
    private SentCommand? TryBind<TCommand>(TCommand command)
        where TCommand : notnull
    {
        try
        {
            return SentCommand.Of(client.Models.Now, command);
        }
        catch (DaybookException)
        {
            return null;
        }
    }
}
