using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>
/// Options for the HTTP endpoints that <see cref="DaybookEndpoints.MapDaybook"/> adds to send commands and read aggregates.
/// </summary>
public sealed class DaybookHttpOptions
{
    private static readonly Func<HttpContext, string?> s_noTenant = static _ => null;

    private readonly HashSet<Type> _exposed = [];
    private readonly HashSet<Type> _creating = [];
    private readonly List<(Type Type, AuthorizeAttribute Policy)> _policies = [];
    private readonly List<AuthorizeAttribute> _pluginPolicies = [];
    private bool _exposesAggregates;
    private bool _exposesPlugins;
    private bool _exposesAll;
    private bool _isRestricted;

    internal static TimeSpan DefaultHeartbeat => TimeSpan.FromSeconds(15);

    /// <summary>
    /// The name of the HTTP header that separates the idempotency keys of tenants, unless you set <see cref="TenantOf"/>. Its value is not
    /// recorded.
    /// </summary>
    public const string TenantHeader = "X-Tenant-Id";

    /// <summary>
    /// The service key of the book to serve, if the host has several books. Default null: the book that was added without a key.
    /// </summary>
    public string? Book { get; set; }

    /// <summary>
    /// The maximum size of a command's request body, in bytes, replacing the web server's limit. Default 1 MiB. If set, it also limits
    /// <c>MapCommand</c> routes in the same route group.
    /// </summary>
    public long MaxBodyBytes { get; set => (field, HasBodyLimit) = (value, true); } = 1024 * 1024;

    /// <summary>
    /// How often <c>MapEvents</c> and <c>MapWatch</c> send a keep-alive on an idle connection, so that proxies do not close it.
    /// Default 15 s.
    /// </summary>
    public TimeSpan EventHeartbeat { get; set; } = DefaultHeartbeat;

    /// <summary>
    /// A function that returns a request's tenant, or null. Take it from a claim of the authenticated user. It does not isolate data;
    /// <see cref="SeparateTenants"/> does. Default: no tenant.
    /// </summary>
    /// <remarks>The result becomes <see cref="CommandOptions.Tenant"/>.</remarks>
    public Func<HttpContext, string?> TenantOf { get; set; } = s_noTenant;

    /// <summary>
    /// Whether to store the authenticated user's id with each command's events. The id is the first that the caller has of: the name
    /// identifier claim, <c>sub</c>, the user name, <c>oid</c>, <c>client_id</c> and <c>azp</c>. Default false.
    /// </summary>
    /// <remarks>It becomes <see cref="CommandOptions.User"/>. No header or body can set it, and anonymous requests record none.</remarks>
    public bool RecordUser { get; set; }

    /// <summary>
    /// Whether the OpenAPI document lists <c>asOf</c> and <c>timeZone</c>, the query parameters for reading past states. They work either
    /// way. Default false.
    /// </summary>
    /// <remarks>Listing them adds two arguments to the read methods of a generated client.</remarks>
    public bool DescribeAsOf { get; set; }

    /// <summary>Limits each HTTP request to its own tenant's data. A request without a valid tenant gets 403 Forbidden.</summary>
    /// <remarks>
    /// This covers commands, aggregates, events, idempotency keys, ETags and any Daybook service that the request uses. Code outside the
    /// group must then choose a tenant or none, as after <see cref="TenantExtensions.SeparateTenants"/>.
    /// </remarks>
    /// <param name="tenantOf">Finds the tenant, and becomes <see cref="TenantOf"/>. Take it from the authenticated user.</param>
    public DaybookHttpOptions SeparateTenants(Func<HttpContext, string?> tenantOf)
    {
        ArgumentNullException.ThrowIfNull(tenantOf);
        (TenantOf, SeparatesTenants) = (tenantOf, true);
        return this;
    }

    /// <summary>
    /// Serves requests without a tenant in an application that has tenants. Commands reach the aggregates of no tenant, and readers see all
    /// tenants.
    /// </summary>
    public DaybookHttpOptions LeaveTenant()
    {
        LeavesTenant = true;
        return this;
    }

    /// <summary>
    /// Exposes a command type, or an aggregate by its state type. Only exposed types are served. Without any <c>Expose</c> call, the
    /// gateway serves everything in the Development environment, and does not start in any other.
    /// </summary>
    public DaybookHttpOptions Expose<T>()
    {
        _exposed.Add(typeof(T));
        return this;
    }

    /// <summary>
    /// Exposes all aggregates and commands, including those of plugins. Commands that are marked with
    /// <see cref="InternalCommandAttribute"/>, or that a <c>MapCommand</c> route builds from the user or the route, are left out.
    /// </summary>
    /// <remarks>Clients can then also send the commands of reactions and timers, and read personal data.</remarks>
    public DaybookHttpOptions ExposeAll()
    {
        _exposesAll = true;
        return this;
    }

    /// <summary>
    /// Stops <c>MapDaybook</c> from serving commands and aggregates over HTTP, except those that you select with another <c>Expose</c>
    /// method.
    /// </summary>
    /// <remarks>Use it for a route group with only events and custom endpoints.</remarks>
    public DaybookHttpOptions ExposeNothing()
    {
        _isRestricted = true;
        return this;
    }

    /// <summary>
    /// Lets HTTP clients read all aggregates. Commands are then served only if you select them with another <c>Expose</c> method.
    /// </summary>
    public DaybookHttpOptions ExposeAggregates()
    {
        _exposesAggregates = true;
        return this;
    }

    /// <summary>
    /// Responds with 201 Created when a command of this type is accepted. The <c>Location</c> header is the URL of the command's first
    /// aggregate. Use it for commands that always create that aggregate.
    /// </summary>
    public DaybookHttpOptions Creates<TCommand>()
    {
        _creating.Add(typeof(TCommand));
        return this;
    }

    /// <summary>
    /// Requires HTTP callers to satisfy an authorization policy before they send the command, or read the aggregate, of type <c>T</c>.
    /// </summary>
    /// <remarks>
    /// <para>It covers the group's <c>MapCommand</c> routes for the command, its <c>MapWatch</c> routes for the state, and its
    /// <c>MapEvents</c> routes that can select the aggregate's events. The group's policies also apply, and its <c>AllowAnonymous</c> does
    /// not override this one.</para>
    /// <para>A route is exempt if you call <c>AllowAnonymous</c> on it. So is the route of an exposed command that names its own policy.
    /// </para>
    /// </remarks>
    /// <param name="policy">The name of the policy.</param>
    public DaybookHttpOptions Authorize<T>(string policy)
    {
        ArgumentException.ThrowIfNullOrEmpty(policy);
        _policies.Add((typeof(T), new AuthorizeAttribute(policy)));
        return this;
    }

    /// <summary>
    /// Lets HTTP clients send the commands of all loaded plugins. Other commands and aggregates are then served only if you select them
    /// with another <c>Expose</c> method.
    /// </summary>
    /// <param name="policy">An additional authorization policy for these commands, or null.</param>
    public DaybookHttpOptions ExposePlugins(string? policy = null)
    {
        _exposesPlugins = true;
        if (policy is not null)
            _pluginPolicies.Add(new AuthorizeAttribute(policy));
        return this;
    }

    /// <summary>The path of the gateway, as it was passed to <c>MapDaybook</c>.</summary>
    internal string Prefix { get; init; } = "";

    /// <summary>What the program has registered with the book.</summary>
    internal BookCatalog Catalog { get; set; } = null!;

    internal bool HasBodyLimit { get; private set; }

    internal bool HasTenantOf => TenantOf != s_noTenant;

    internal IEnumerable<Type> Authorized => _policies.Select(required => required.Type).Distinct();

    internal IEnumerable<Type> Creating => _creating;

    internal bool SeparatesTenants { get; private set; }

    internal bool LeavesTenant { get; private set; }

    /// <summary>The commands that are served only if they are exposed by name; see <see cref="ContextCommands"/>.</summary>
    internal IReadOnlySet<Type> Reserved { get; set; } = new HashSet<Type>();

    /// <summary>What the endpoint of all commands of plugins requires.</summary>
    internal IEnumerable<object> PluginPolicies => _pluginPolicies;

    /// <summary>Whether the commands of plugins are served.</summary>
    internal bool ServesPlugins => _exposesPlugins || ServesAll;

    /// <summary>What the endpoint of a command or an aggregate requires.</summary>
    internal AuthorizeAttribute[] PoliciesOf(Type type) =>
        [.. _policies.Where(required => required.Type == type).Select(required => required.Policy)];

    /// <summary>Whether an item of an endpoint's metadata comes from <see cref="Authorize"/> or <see cref="ExposePlugins"/>.</summary>
    internal bool HasPolicy(object item) =>
        _policies.Select(required => required.Policy).Concat(_pluginPolicies).Any(policy => ReferenceEquals(policy, item));

    /// <summary>Whether accepted commands of a type have created an aggregate.</summary>
    internal bool IsCreating(Type command) => _creating.Contains(command);

    /// <summary>Whether a command is served.</summary>
    internal bool ServesCommand(Type type) => (_exposed.Contains(type) || (ServesAll && !Reserved.Contains(type))) && !IsInternal(type);

    /// <summary>Whether a command of a plugin is served.</summary>
    internal bool ServesPluginCommand(Type type) => ServesPlugins && !IsInternal(type);

    /// <summary>Whether the aggregates of a state are served.</summary>
    internal bool ServesAggregate(Type state) => _exposed.Contains(state) || _exposesAggregates || ServesAll;

    /// <summary>Whether the application has said what is served. If not, the gateway starts only in Development.</summary>
    internal bool HasChosen => _exposesAll || _exposed.Count > 0 || _exposesAggregates || _exposesPlugins || _isRestricted;

    private bool ServesAll => _exposesAll || !HasChosen;

    private static bool IsInternal(Type command) => command.IsDefined(typeof(InternalCommandAttribute), inherit: true);

    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: a type is neither a command nor a state of the
    /// book. <see cref="ErrorCode.InvalidArgument"/>: another option is wrong.</exception>
    internal void Check(IReadOnlySet<Type> known)
    {
        if (_exposed.Concat(_creating).Concat(_policies.Select(required => required.Type))
            .FirstOrDefault(type => !known.Contains(type)) is { } unknown)
            throw new DaybookException(ErrorCode.UnknownType,
                $"'{unknown}' cannot be exposed, authorized or created: it is neither a command nor an aggregate state in this book. " +
                "Register its handlers with the book.");
        if (_exposed.FirstOrDefault(IsInternal) is { } hidden)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{hidden}' cannot be exposed: it is marked [InternalCommand]. Remove the attribute, or the call to {nameof(Expose)}.");
        if (EventHeartbeat <= TimeSpan.Zero || EventHeartbeat > TimeSpan.FromDays(1))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The option {nameof(EventHeartbeat)} must be positive and at most a day; it was {EventHeartbeat}.");
    }
}
