using System.Reflection;

namespace Daybook.Core.Upgrade;

/// <summary>Reads the <see cref="DaybookEditionAttribute"/>, with which an application acknowledges its <see cref="RuleChange"/>s.
/// </summary>
internal static class EditionMark
{
    public const string Setting = "<DaybookEdition>1</DaybookEdition>";

    /// <summary>The edition that a type declares, or else its nearest enclosing type, or else its assembly; null for none.</summary>
    public static int? Of(Type type) => type.GetCustomAttribute<DaybookEditionAttribute>()?.Edition
        ?? (type.DeclaringType is { } outer ? Of(outer) : type.Assembly.GetCustomAttribute<DaybookEditionAttribute>()?.Edition);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a type asks for other rules.</exception>
    public static void RequireKnown(IEnumerable<Type> types)
    {
        string[] others = [.. types.Distinct().Where(type => Of(type) is not (null or 1)).Select(type => $"'{type}' (edition {Of(type)})")];
        if (others.Length > 0)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Daybook has only the rules of edition 1, but these types ask for others: {string.Join(", ", others)}. Remove their " +
                "[DaybookEdition] attribute. The changelog of 0.7.0 lists what changes for them.");
    }
}
