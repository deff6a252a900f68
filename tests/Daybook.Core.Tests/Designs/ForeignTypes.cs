// Daybook recognizes the types of Marten and Wolverine by their namespaces and names, so these stand in for them.
#pragma warning disable IDE0130 // namespace does not match the folder
namespace JasperFx.Imitated;

internal interface IEvent<out T>
{
    T Data { get; }
}

[AttributeUsage(AttributeTargets.Property)]
internal sealed class IdentityAttribute : Attribute;

[AttributeUsage(AttributeTargets.Property)]
internal sealed class VersionAttribute : Attribute;

[AttributeUsage(AttributeTargets.Property)]
internal sealed class JasperFxIgnoreAttribute : Attribute;

[AttributeUsage(AttributeTargets.Parameter)]
internal sealed class WriteAggregateAttribute(string? routeOrParameterName = null) : Attribute
{
    public string? RouteOrParameterName => routeOrParameterName;
}
