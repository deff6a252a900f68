using System.Collections;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>What stands for an assembly whose code is beyond the <see cref="CodeBounds"/>.</summary>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class OpaqueLibrary
{
    private const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance;
    private const BindingFlags Static = CodeDigest.Declared & ~BindingFlags.Instance;

    private static readonly ConditionalWeakTable<Assembly, OpaqueLibrary> s_known = [];

    private OpaqueLibrary(Assembly library)
    {
        Modules = FoldSurroundings.BuildOf([library]);
        var types = AssemblyTypes.Of(library).Where(type => type is { IsVisible: true, IsEnum: false, ContainsGenericParameters: false });
        Settings = [.. types.SelectMany(type => type.GetFields(Static)).Where(IsSetting).OrderBy(each => each.MetadataToken)];
    }

    /// <summary>The module ids of the library and of the libraries that it depends on.</summary>
    public string Modules { get; }

    /// <summary>The public static members by which an application can configure the library without changing a module id.</summary>
    public FieldInfo[] Settings { get; }

    public static OpaqueLibrary Of(Assembly library) => s_known.GetValue(library, static each => new(each));

    /// <summary>Whether a type has public fields, setters or methods without a result, by which its objects can be changed.</summary>
    public static bool IsConfigurable(Type type) => !type.IsValueType && type != typeof(string)
        && (type.IsAssignableTo(typeof(IEnumerable))
            || Array.Exists(type.GetFields(Public), field => !field.IsInitOnly)
            || Array.Exists(type.GetMethods(Public), method => method.ReturnType == typeof(void)));

    private static bool IsSetting(FieldInfo field)
    {
        try
        {
            var isAutomatic = field.Name.StartsWith('<');
            if (field.IsLiteral || !(field.IsPublic || isAutomatic) || (field.IsInitOnly && !HoldsSettings(field.FieldType, field.Module)))
                return false;
            return field.IsPublic || field.DeclaringType!.GetProperty(StoredMembers.NameOf(field)) is not null;
        }
        catch (Exception e) when (e is AmbiguousMatchException || CodeReader.IsUnreadable(e))
        {
            return false;
        }
    }

    /// <summary>Reading a field runs its initializer, so only collections and the library's own classes of options count.</summary>
    private static bool HoldsSettings(Type type, Module library)
    {
        if (type.IsArray || type.Namespace is "System.Collections.Generic" or "System.Collections.Concurrent")
            return type.GetInterfaces().Append(type).Any(face => CodeOrigin.DefinitionOf(face) == typeof(ICollection<>));
        return !type.IsValueType && type.Module == library && (Array.Exists(type.GetFields(Public), field => !field.IsInitOnly)
            || Array.Exists(type.GetProperties(Public), property => property.SetMethod is { IsPublic: true }));
    }
}
