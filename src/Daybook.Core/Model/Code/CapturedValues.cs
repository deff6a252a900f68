using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Globalization;

namespace Daybook.Core.Model;

/// <summary>Adds a delegate to a <see cref="CodeDigest"/>, with the numbers, texts, times, collections and delegates that it has
/// captured and only reads.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class CapturedValues
{
    public static void Add(CodeDigest digest, string role, Delegate code) =>
        Add(digest, role, code, new HashSet<object>(ReferenceEqualityComparer.Instance));

    private static void Add(CodeDigest digest, string role, object? value, HashSet<object> seen)
    {
        if (TextOf(value) is { } text)
        {
            digest.Write($"{role} = {text}");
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
        else if (value is IEnumerable items && seen.Add(items))
        {
            foreach (var (name, item) in ItemsOf(items))
                Add(digest, $"{role}[{name}]", item, seen);
        }
    }

    private static string? TextOf(object? value) => value switch
    {
        DateTime or DateTimeOffset or DateOnly or TimeOnly => ((IFormattable)value).ToString("O", CultureInfo.InvariantCulture),
        string or decimal or Enum or TimeSpan or Guid => Convert.ToString(value, CultureInfo.InvariantCulture),
        _ => value?.GetType().IsPrimitive == true ? Convert.ToString(value, CultureInfo.InvariantCulture) : null,
    };

    /// <summary>The items of a collection, in an order that is the same in every process. A query is not run.</summary>
    private static (string? Name, object? Item)[] ItemsOf(IEnumerable items)
    {
        try
        {
            return items switch
            {
                IDictionary map => Sorted(map.Keys, key => map[key]),
                IList list => [.. list.Cast<object?>().Select(item => ((string?)"", item))],
                _ when items.GetType().GetInterface(typeof(ISet<>).FullName!) is not null => Sorted(items, item => item),
                _ => [],
            };
        }
        catch (Exception e) when (CodeDigest.IsUnreadable(e))
        {
            return []; // a default ImmutableArray, or a collection that another thread is changing
        }
    }

    private static (string? Name, object? Item)[] Sorted(IEnumerable keys, Func<object, object?> itemOf) =>
    [
        .. keys.Cast<object>().Where(key => TextOf(key) is not null).Select(key => (Name: TextOf(key), Item: itemOf(key)))
            .OrderBy(entry => entry.Name, StringComparer.Ordinal),
    ];
}
