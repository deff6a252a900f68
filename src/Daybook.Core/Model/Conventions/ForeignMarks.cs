using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Recognizes the attributes and types of Marten and Wolverine, which Daybook does not reference.</summary>
internal static class ForeignMarks
{
    /// <summary>The remedy for a fold that takes Marten's <c>IEvent</c>.</summary>
    public const string EnvelopeRemedy =
        "takes Marten's IEvent; take the event itself, and an EventContext as the last parameter for its time, version and metadata";

    public static IEnumerable<CustomAttributeData> In(IEnumerable<CustomAttributeData> marks) =>
        marks.Where(mark => IsForeign(mark.AttributeType));

    public static bool Has(MemberInfo member, params string[] names) => In(member.CustomAttributes).Select(NameOf).Any(names.Contains);

    /// <summary>The name without the suffix <c>Attribute</c>.</summary>
    public static string NameOf(CustomAttributeData mark) =>
        mark.AttributeType.Name.Split('`')[0].Replace("Attribute", "", StringComparison.Ordinal);

    public static bool IsForeign(Type type) => type.Namespace?.Split('.')[0] is "Marten" or "JasperFx" or "Wolverine";

    public static bool TakesEnvelope(MethodBase method) =>
        method.GetParameters().Any(each => each.ParameterType is { Name: "IEvent" or "IEvent`1" } type && IsForeign(type));
}
