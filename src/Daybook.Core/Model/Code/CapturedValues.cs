using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Daybook.Core.Model;

/// <summary>Adds a delegate to a <see cref="CodeDigest"/>, with the numbers, texts and delegates that it has captured and only
/// reads.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class CapturedValues
{
    public static void Add(CodeDigest digest, string role, Delegate code) =>
        Add(digest, role, code, new HashSet<object>(ReferenceEqualityComparer.Instance));

    private static void Add(CodeDigest digest, string role, object? value, HashSet<object> seen)
    {
        if (value is string or decimal or Enum || value?.GetType().IsPrimitive == true)
        {
            digest.Write($"{role} = {Convert.ToString(value, CultureInfo.InvariantCulture)}");
        }
        else if (value is Delegate code && seen.Add(code))
        {
            digest.Add(role, code.Method);
            digest.Finish(); // only then is it known which fields it reads
            Add(digest, role, code.Target, seen);
        }
        else if (value is not null && digest.Origin.IsOwn(value.GetType()) && seen.Add(value))
        {
            var fields = StoredMembers.Hierarchy(value.GetType()).Where(digest.Origin.IsOwn)
                .SelectMany(type => type.GetFields(CodeDigest.Declared))
                .Where(field => digest.IsChanged.TryGetValue(MemberText.DefinitionOf(field), out var isChanged) && !isChanged);
            foreach (var field in fields.OrderBy(field => field.Name, StringComparer.Ordinal))
                Add(digest, $"{role}.{field.Name}", field.GetValue(value), seen);
        }
    }
}
