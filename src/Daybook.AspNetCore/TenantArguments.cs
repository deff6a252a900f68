using Daybook.Projections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>
/// The endpoint filter of a group that separates tenants. It requires a tenant, and binds the book's services among the handler's
/// arguments to it, so that they keep the tenant when they are handed to work outside the request. Separation does not depend on that.
/// </summary>
internal static class TenantArguments
{
    public static EndpointFilterDelegate Create(
        EndpointFilterFactoryContext endpoint, EndpointFilterDelegate next, DaybookHttpOptions options)
    {
        var scoped = (
            from parameter in endpoint.MethodInfo.GetParameters()
            let part = SelectorOf(parameter.ParameterType)
            where part is not null
            select (parameter.Position, Type: parameter.ParameterType, Part: part)).ToArray();
        return invocation =>
        {
            var context = invocation.HttpContext;
            var tenant = RequestTenant.BookOf(context, options);
            foreach (var (position, type, part) in scoped)
            {
                // An application's wrapper stays as it is, and so does the service of another book in the same host.
                if (invocation.Arguments[position] is { } given && given.GetType().Assembly == typeof(TenantBook).Assembly
                    && given == context.RequestServices.GetKeyedService(type, options.Book))
                    invocation.Arguments[position] = part(tenant);
            }
            return next(invocation);
        };
    }

    private static Func<TenantBook, object>? SelectorOf(Type type)
    {
        if (type.IsGenericType && type.GetGenericTypeDefinition() == typeof(IReadModel<>))
        {
            return typeof(TenantBook).GetMethod(nameof(TenantBook.ReadModel))!.MakeGenericMethod(type.GenericTypeArguments)
                .CreateDelegate<Func<TenantBook, object>>();
        }
        return type == typeof(IDaybook) ? tenant => tenant
            : type == typeof(IEventStore) ? tenant => tenant.Streams
            : type == typeof(IPersonalData) ? tenant => tenant.PersonalData
            : null;
    }
}
