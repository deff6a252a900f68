using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Runtime.Loader;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>
/// Describes what a fold depends on besides the code in its id: the application's serializer, and the build if the code cannot be read
/// completely. It is no part of the id, because a <c>[HarmlessChange]</c> that names the id would itself make another build.
/// </summary>
/// <param name="codec">Reads the events.</param>
internal sealed class FoldSurroundings(EventCodec codec)
{
    /// <summary>How a <see cref="CodeDigest"/> writes the calls that reach code or values which it does not follow.</summary>
    private static readonly string[] s_reflection =
    [
        "System.Reflection.MethodBase.Invoke<", "System.Reflection.ConstructorInfo.Invoke<", "System.Reflection.MethodInvoker.",
        "System.Reflection.ConstructorInvoker.", "System.Reflection.PropertyInfo.GetValue<", "System.Reflection.PropertyInfo.SetValue<",
        "System.Reflection.FieldInfo.GetValue<", "System.Reflection.FieldInfo.GetRawConstantValue<", ".CreateDelegate<",
        ".GetCustomAttribute", "System.Type.InvokeMember<", "System.Activator.CreateInstance<>",
    ];

    private FoldText? _serializer;

    /// <summary>It leaves out <c>dynamic</c>, by which Orleans calls the methods of a journaled grain that are described anyway.</summary>
    public static bool UsesReflection(FoldText code) =>
        Array.Exists(s_reflection, call => code.Text.Contains(call, StringComparison.Ordinal));

    public static bool UsesDynamic(FoldText code) => code.Text.Contains("Microsoft.CSharp.RuntimeBinder.", StringComparison.Ordinal);

    /// <returns>An empty text if the id of the fold says it all.</returns>
    public (string Text, bool IsOfBuild) Of(AggregateModel aggregate, FoldText code)
    {
        if (CodeOrigin.IsDaybook(aggregate.StateType.Assembly))
            return ("", false);
        var serializer = _serializer ??= TypeReflection.IsSupported ? Describe(codec.Serializer) : FoldText.None;
        if (code.Text.Length > 0 && !UsesReflection(code) && !UsesDynamic(code) && serializer.Uncomparable.Length == 0)
            return (serializer.Text, false);
        var types = aggregate.Parameters.Append(aggregate.StateType).Append(codec.Serializer.GetType())
            .Concat(codec.Registered.Upcasts.Select(upcast => upcast.Code.Target?.GetType() ?? upcast.From));
        return (serializer.Text + BuildOf(types.Select(type => type.Assembly)), true);
    }

    /// <summary>The module ids of assemblies, and of all that they depend on outside .NET and Daybook.</summary>
    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "An assembly that was trimmed away has no code that can run.")]
    public static string BuildOf(IEnumerable<Assembly> roots)
    {
        static bool IsOwn(Assembly assembly) => !CodeOrigin.IsPlatform(assembly.GetName());

        Assembly[] all;
        try
        {
            all = [.. roots.Distinct().Where(IsOwn).SelectMany(WithDependencies)];
        }
        catch (PlatformNotSupportedException) // a native program has no references, but has loaded all its assemblies
        {
            all = Array.FindAll(AppDomain.CurrentDomain.GetAssemblies(), IsOwn);
        }
        return string.Join(',', all.Select(assembly => assembly.ManifestModule.ModuleVersionId).Distinct().Order());
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static FoldText Describe(IEventSerializer serializer)
    {
        Delegate[] code = serializer is JsonEventSerializer json ? [.. json.Resolvers.SelectMany(CodeOf)]
            : [(Action<object, IBufferWriter<byte>>)serializer.Serialize, (Func<Type, ReadOnlySpan<byte>, object>)serializer.Deserialize];
        return code.Length == 0 ? FoldText.None : CodeDigest.Of([.. code.Select(each => each.Method.Module.Assembly)], digest =>
        {
            foreach (var each in code)
                digest.Captured.Add("serializer", each);
            digest.Captured.Complete();
            return new FoldText(digest.Finish(), "", [.. digest.Captured.Uncomparable]);
        });
    }

    /// <summary>A generated context only follows the attributes of the types, which the id covers.</summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    private static IEnumerable<Delegate> CodeOf(IJsonTypeInfoResolver resolver)
    {
        var isOwn = !CodeOrigin.IsPlatform(resolver.GetType().Assembly.GetName()) && resolver is not JsonSerializerContext;
        Delegate[] own = isOwn ? [(Func<Type, JsonSerializerOptions, JsonTypeInfo?>)resolver.GetTypeInfo] : [];
        return resolver switch
        {
            DefaultJsonTypeInfoResolver reflecting => [.. own, .. reflecting.Modifiers],
            _ when resolver is JsonSerializerContext || CodeOrigin.IsDaybook(resolver.GetType().Assembly) => [],
            IEnumerable<IJsonTypeInfoResolver> chain when !isOwn => chain.SelectMany(CodeOf),
            _ when isOwn => own,
            _ => StoredMembers.Fields(resolver.GetType()).Select(field => field.GetValue(resolver)) // the result of WithAddedModifier
                .SelectMany(part => part is IJsonTypeInfoResolver inner ? CodeOf(inner) : part as IEnumerable<Delegate> ?? []),
        };
    }

    [RequiresUnreferencedCode(TypeReflection.Needed)]
    private static List<Assembly> WithDependencies(Assembly library)
    {
        List<Assembly> found = [library];
        for (var i = 0; i < found.Count; i++)
        {
            foreach (var name in found[i].GetReferencedAssemblies().Where(name => !CodeOrigin.IsPlatform(name)))
            {
                if (TryLoad(found[i], name) is { } dependency && !found.Contains(dependency))
                    found.Add(dependency);
            }
        }
        return found;
    }

    private static Assembly? TryLoad(Assembly user, AssemblyName name)
    {
        try
        {
            return (AssemblyLoadContext.GetLoadContext(user) ?? AssemblyLoadContext.Default).LoadFromAssemblyName(name);
        }
        catch (Exception e) when (e is IOException or BadImageFormatException)
        {
            return null; // an optional dependency, whose code cannot run
        }
    }
}
