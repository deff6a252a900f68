using Daybook.Projections;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.AspNetCore;

/// <summary>
/// The endpoint filter of a group that separates tenants. It requires a tenant, and replaces the book's services among the handler's
/// arguments by the tenant's. Otherwise an endpoint that injects a read model would list the documents of all tenants.
/// </summary>
internal static class TenantArguments
{
    public static EndpointFilterDelegate Create(EndpointFilterFactoryContext endpoint, EndpointFilterDelegate next)
    {
        var scoped = (
            from parameter in endpoint.MethodInfo.GetParameters()
            let part = SelectorOf(parameter.ParameterType)
            where part is not null
            select (parameter.Position, Type: parameter.ParameterType, Part: part)).ToArray();
        return invocation =>
        {
            var context = invocation.HttpContext;
            var (tenant, key) = (context.GetTenantBook(), ServedBook.OptionsOf(context)!.Book);
            foreach (var (position, type, part) in scoped)
            {
                // The service of another book in the same host stays as it is.
                if (ReferenceEquals(invocation.Arguments[position], context.RequestServices.GetKeyedService(type, key)))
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
