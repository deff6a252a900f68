using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;

namespace Daybook.Plugins;

/// <summary>Finds the types and members of Daybook that an assembly uses and that this version no longer has. The runtime would report
/// one only when the method that uses it first runs.</summary>
internal static class RemovedApi
{
    private static readonly Type[] s_anyArguments = [.. Enumerable.Repeat(typeof(object), 32)];

    /// <param name="module">The loaded assembly's module.</param>
    /// <param name="image">Its file.</param>
    public static List<string> UsedBy(Module module, byte[] image)
    {
        using var file = new PEReader(new MemoryStream(image, writable: false));
        var metadata = file.GetMetadataReader();
        var removed = new List<string>();
        foreach (var type in metadata.TypeReferences)
        {
            if (DaybookName(metadata, type) is { } name && IsRemoved(module, type))
                removed.Add(name);
        }
        foreach (var handle in metadata.MemberReferences)
        {
            var member = metadata.GetMemberReference(handle);
            if (DaybookName(metadata, member.Parent) is { } type && !removed.Contains(type) && IsRemoved(module, handle))
                removed.Add(metadata.GetString(member.Name) is not ".ctor" and var name ? $"{type}.{name}" : $"a constructor of {type}");
        }
        return removed;
    }

    private static bool IsRemoved(Module module, EntityHandle reference)
    {
        try
        {
            return module.ResolveMember(MetadataTokens.GetToken(reference), s_anyArguments, s_anyArguments)
                is Type { IsNotPublic: true } or MethodBase { IsAssembly: true };
        }
        catch (MissingMemberException)
        {
            return true;
        }
        catch (Exception e) when (e is TypeLoadException or ArgumentException)
        {
            return reference.Kind == HandleKind.TypeReference; // for a member, 'object' may just violate a generic constraint
        }
    }

    /// <returns>Null for a type of another library.</returns>
    private static string? DaybookName(MetadataReader metadata, EntityHandle handle)
    {
        if (handle.Kind == HandleKind.TypeSpecification)
        {
            var signature = metadata.GetBlobReader(metadata.GetTypeSpecification((TypeSpecificationHandle)handle).Signature);
            return signature.ReadSignatureTypeCode() == SignatureTypeCode.GenericTypeInstance
                && signature.ReadSignatureTypeCode() == SignatureTypeCode.TypeHandle
                ? DaybookName(metadata, signature.ReadTypeHandle()) : null;
        }
        if (handle.Kind != HandleKind.TypeReference)
            return null;
        var type = metadata.GetTypeReference((TypeReferenceHandle)handle);
        var name = metadata.GetString(type.Name);
        if (type.ResolutionScope.Kind != HandleKind.AssemblyReference)
            return DaybookName(metadata, type.ResolutionScope) is { } outer ? $"{outer}.{name}" : null;
        var assembly = metadata.GetAssemblyReference((AssemblyReferenceHandle)type.ResolutionScope);
        return metadata.StringComparer.StartsWith(assembly.Name, "Daybook.") && assembly.Version < HostVersion.Value ? name : null;
    }
}
