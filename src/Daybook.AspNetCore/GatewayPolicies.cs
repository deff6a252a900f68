using Microsoft.AspNetCore.Authorization;
using Microsoft.AspNetCore.Authorization.Policy;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>Applies <see cref="DaybookHttpOptions.Authorize"/> to every route of a gateway that sends or shows the type.</summary>
internal static class GatewayPolicies
{
    /// <summary>For each endpoint of a gateway's group, once it has all its metadata.</summary>
    public static void Apply(EndpointBuilder endpoint, DaybookHttpOptions options)
    {
        var metadata = endpoint.Metadata;
        if (metadata.OfType<IDaybookRoute>().FirstOrDefault() is { } route)
        {
            var types = options.Authorized.Where(type => route.Concerns(type, options) && !IsExempt(metadata, options, type)).ToList();
            foreach (var policy in types.SelectMany(options.PoliciesOf).Except(metadata, ReferenceEqualityComparer.Instance).ToList())
                metadata.Add(policy!);
        }

        // ASP.NET Core would let a group's AllowAnonymous override the policy.
        var isStricterInside = metadata.LastOrDefault(item => item is IAllowAnonymous or IAuthorizeData or AuthorizationPolicy)
            is not (null or IAllowAnonymous);
        if ((isStricterInside || metadata.Any(options.HasPolicy)) && !OwnOf(metadata).Any(item => item is IAllowAnonymous))
        {
            foreach (var anonymous in metadata.OfType<IAllowAnonymous>().ToList())
                metadata.Remove(anonymous);
        }
    }

    /// <summary>Whether the policies of a type have an effect at an endpoint.</summary>
    public static bool Guard(Endpoint endpoint, DaybookHttpOptions options, Type type) =>
        endpoint.Metadata.Intersect(options.PoliciesOf(type), ReferenceEqualityComparer.Instance).Any()
        || (endpoint.Metadata.GetMetadata<SentType>()?.Command.IsAssignableFrom(type) == true
            && !IsExempt(endpoint.Metadata, options, type));

    /// <summary>Whether a route outside the gateway has the policy of a type, or has made its own choice in place of it.</summary>
    public static bool Replace(Endpoint endpoint, DaybookHttpOptions options, Type type)
    {
        var metadata = endpoint.Metadata;
        return metadata.GetMetadata<IAllowAnonymous>() is not null
            ? OwnOf(metadata).Any(item => item is IAllowAnonymous)
            : OwnOf(metadata).Any(NamesPolicy)
                || options.PoliciesOf(type).All(own => metadata.OfType<IAuthorizeData>().Any(each => each.Policy == own.Policy));
    }

    /// <summary>Does what the authorization middleware does, for types that only the request shows.</summary>
    /// <returns>False if the request was challenged or forbidden.</returns>
    public static async Task<bool> AuthorizeAsync(HttpContext context, IEnumerable<Type> types)
    {
        if (ServedBook.OptionsOf(context) is not { } options)
            return true;
        var services = context.RequestServices;
        var metadata = context.GetEndpoint()!.Metadata;
        // One by one, so that a policy sees only the identities of its own schemes.
        foreach (var each in types.Where(type => !IsExempt(metadata, options, type)).SelectMany(options.PoliciesOf))
        {
            var provider = services.GetRequiredService<IAuthorizationPolicyProvider>();
            var evaluator = services.GetRequiredService<IPolicyEvaluator>();
            var policy = (await AuthorizationPolicy.CombineAsync(provider, [each]).ConfigureAwait(false))!;
            var user = context.User;
            var authenticated = await evaluator.AuthenticateAsync(policy, context).ConfigureAwait(false);
            var result = await evaluator.AuthorizeAsync(policy, authenticated, context, context).ConfigureAwait(false);
            var isAllowed = false;
            await services.GetRequiredService<IAuthorizationMiddlewareResultHandler>()
                .HandleAsync(_ => { isAllowed = true; return Task.CompletedTask; }, context, policy, result).ConfigureAwait(false);
            if (!isAllowed)
                return false;
            context.User = user;
        }
        return true;
    }

    /// <summary>The policy of a command that is served by name may be meant only for that route, where a client can name any user. So
    /// another route can replace it.</summary>
    private static bool IsExempt(IEnumerable<object> metadata, DaybookHttpOptions options, Type type) =>
        OwnOf(metadata).Any(item => item is IAllowAnonymous
            || (NamesPolicy(item) && metadata.OfType<SentType>().Any() && options.ServesCommand(type)));

    /// <summary>Whether an item of metadata requires more than a login.</summary>
    private static bool NamesPolicy(object item) =>
        item is IAuthorizeData { Policy: not null } or IAuthorizeData { Roles: not null } or AuthorizationPolicy;

    /// <summary>What was added to the route itself. The metadata of its groups comes first.</summary>
    private static IEnumerable<object> OwnOf(IEnumerable<object> metadata) => metadata.SkipWhile(item => item is not IDaybookRoute);
}
