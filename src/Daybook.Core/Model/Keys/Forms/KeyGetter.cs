using System.Diagnostics.CodeAnalysis;
using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>Describes how a command or event computes the key in one of its properties.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal static class KeyGetter
{
    /// <returns>Null if the type has no such property, or nothing can be said about it.</returns>
    public static KeyUse? Of(Type owner, string name)
    {
        if (Array.Find(owner.GetProperties(), each => each.Name == name) is not { GetMethod: { IsStatic: false } getter } property)
            return null;
        var site = $"{owner.Name}.{name}";
        var isStored = PlainGetter.FieldOf(property) is not null;
        if (isStored && IsAssignedAsGiven(owner, property))
            return new(site, new(KeyForm.Given));
        var sampled = GetterSamples.Of(owner, property);
        if (sampled?.Kind == KeyForm.Given || (sampled is null && isStored)) // an unrelated change of a constructor would change the code
            return sampled is null ? null : new(site, sampled);
        var code = CodeDigest.Of([owner.Assembly], digest =>
        {
            digest.Calls.AddVirtual(getter);
            digest.Add("get", getter);
            digest.Captured.Complete();
            return digest.Finish();
        });
        return new(site, (sampled ?? new(KeyForm.Computed)) with { Name = TypeShape.IdOf(code) });
    }

    private static bool IsAssignedAsGiven(Type owner, PropertyInfo property) =>
        (property.SetMethod is null || CodeOrigin.IsGenerated(property.SetMethod))
        && Array.TrueForAll(owner.GetConstructors(), constructor => DeserializedValues.LogicOf(constructor) is [])
        && (property.SetMethod is not null
            || owner.GetConstructors().SelectMany(each => each.GetParameters()).Any(each => IsNamed(each.Name, property.Name)));

    private static bool IsNamed(string? one, string other) => string.Equals(one, other, StringComparison.OrdinalIgnoreCase);
}
