using System.Reflection;
using System.Text;

namespace Daybook.Postgres.Schema;

/// <summary>Describes the properties of a type, at any depth, for a <see cref="ProjectionShape"/>.</summary>
/// <param name="once">Null to describe a type wherever it occurs, except inside itself. Otherwise each type is described once.</param>
internal sealed class PropertyText(VisitedMembers? once)
{
    private const int MaxSteps = 1_000_000;

    private readonly StringBuilder _text = new();
    private readonly WalkBudget _budget = new(MaxSteps);
    private readonly HashSet<Type> _within = [];
    private readonly Dictionary<Type, PropertyInfo[]> _properties = [];

    /// <summary>Types that refer to each other have too many paths to list. A module id cannot stand for them, because a changed text
    /// needs a new version of the projection.</summary>
    internal static string Of(Type type)
    {
        var writer = new PropertyText(once: null);
        writer.Write(type);
        if (writer._budget.IsExceeded)
        {
            writer = new PropertyText(new VisitedMembers());
            writer.Write(type);
        }
        return writer._text.ToString();
    }

    private void Write(Type type)
    {
        if (once is null && !_budget.TryEnter(type))
            return;
        if ((type.IsArray ? type.GetElementType() : Nullable.GetUnderlyingType(type)) is { } inner)
        {
            Write(inner);
            _text.Append(type.IsArray ? "[]" : "?");
            return;
        }
        var isLeaf = type.IsEnum || type.Namespace?.StartsWith("System", StringComparison.Ordinal) == true;
        if (isLeaf || !(once?.Add(type) ?? _within.Add(type)))
            WriteName(type);
        else
            WriteProperties(type);
    }

    private void WriteProperties(Type type)
    {
        if (!_properties.TryGetValue(type, out var properties))
        {
            var all = type.GetProperties(BindingFlags.Public | BindingFlags.Instance).Where(p => p.GetIndexParameters().Length == 0);
            properties = [.. all.OrderBy(p => p.Name, StringComparer.Ordinal)];
            _properties.Add(type, properties);
        }
        _text.Append("{ ");
        for (var i = 0; i < properties.Length; i++)
        {
            _text.Append(i == 0 ? "" : ", ").Append(properties[i].Name).Append(": ");
            Write(properties[i].PropertyType);
        }
        _text.Append(" }");
        _within.Remove(type);
    }

    // Full names of generic types contain assembly versions, which change without any change in the code.
    private void WriteName(Type type)
    {
        _text.Append(type.IsGenericType ? type.Name.Split('`')[0] : type.Name);
        var arguments = type.GetGenericArguments();
        for (var i = 0; i < arguments.Length; i++)
        {
            _text.Append(i == 0 ? "<" : ", ");
            Write(arguments[i]);
        }
        _text.Append(arguments.Length > 0 ? ">" : "");
    }
}
