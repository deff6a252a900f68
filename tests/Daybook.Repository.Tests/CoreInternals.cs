using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.PortableExecutable;

namespace Daybook.Repository.Tests;

/// <summary>What a compiled assembly uses of Core's internals, according to its metadata.</summary>
internal static class CoreInternals
{
    private static readonly Assembly Core = typeof(Book).Assembly;

    /// <summary>The internal types that the assembly names, directly or in the signature of a member that it uses.</summary>
    public static IEnumerable<Type> TypesUsedBy(Assembly assembly)
    {
        using var file = new PEReader(File.OpenRead(assembly.Location));
        var metadata = file.GetMetadataReader();
        return [.. metadata.TypeReferences.Select(type => InCore(metadata, type)).OfType<Type>().Where(type => !type.IsVisible)];
    }

    /// <summary>The internal members of a public, non-generic type of Core that the assembly uses.</summary>
    public static IEnumerable<string> MembersUsedBy(Assembly assembly, Type type)
    {
        using var file = new PEReader(File.OpenRead(assembly.Location));
        var metadata = file.GetMetadataReader();
        const BindingFlags Public = BindingFlags.Public | BindingFlags.Instance | BindingFlags.Static;
        return
        [
            .. from member in metadata.MemberReferences.Select(metadata.GetMemberReference)
               where member.Parent.Kind == HandleKind.TypeReference && InCore(metadata, (TypeReferenceHandle)member.Parent) == type
               let name = metadata.GetString(member.Name)
               where type.GetMember(name, Public).Length == 0
               select $"{type.Name}.{name}",
        ];
    }

    private static Type? InCore(MetadataReader metadata, TypeReferenceHandle handle)
    {
        var type = metadata.GetTypeReference(handle);
        var (name, scope) = (metadata.GetString(type.Name), type.ResolutionScope);
        if (scope.Kind == HandleKind.TypeReference)
            return InCore(metadata, (TypeReferenceHandle)scope)?.GetNestedType(name, BindingFlags.Public | BindingFlags.NonPublic);
        return metadata.GetString(metadata.GetAssemblyReference((AssemblyReferenceHandle)scope).Name) == Core.GetName().Name
            ? Core.GetType($"{metadata.GetString(type.Namespace)}.{name}", throwOnError: true)
            : null;
    }
}
