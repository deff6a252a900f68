using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Core.Model;

/// <summary>
/// Compares what a new object holds with what JSON takes for granted: that a value it left out is there again, and that a collection it
/// adds to is empty.
/// </summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class InitialValues
{
    /// <summary>The members that come back with another value, each as a sentence.</summary>
    public static IEnumerable<string> Losses(JsonTypeInfo info)
    {
        var members = info.Properties.Where(p => p.Get is not null && (p.ShouldSerialize is not null || info.Populates(p))).ToArray();
        if (members.Length == 0 || NewObject(info) is not { } made)
            yield break;
        foreach (var member in members)
        {
            var name = $"{info.Type}.{member.ClrName()}";
            var (value, none) = (member.Get!(made), NoneOf(member.PropertyType));
            if (member.ShouldSerialize is { } isWritten && !Equals(value, none) && !isWritten(made, none))
                yield return $"JSON omits '{name}' when it is {none ?? "null"}, and a new object holds {value} there; remove " +
                    "[JsonIgnore] or the initial value.";
            else if (info.Populates(member) && value is IEnumerable elements && elements.Cast<object?>().Any())
                yield return $"JSON adds the elements of '{name}' to its initial elements; initialize it as empty, or give it a setter.";
        }
    }

    private static object? NoneOf(Type type) => type.IsValueType ? Activator.CreateInstance(type) : null;

    /// <summary>An object as it is before its members are read; null when the type makes none without them.</summary>
    private static object? NewObject(JsonTypeInfo info)
    {
        try
        {
            return info.CreateObject is { } create ? create() : JsonSerializer.Deserialize("{}"u8, info);
        }
        catch (Exception e) when (e is not OutOfMemoryException) // a constructor of the application
        {
            return null;
        }
    }
}
