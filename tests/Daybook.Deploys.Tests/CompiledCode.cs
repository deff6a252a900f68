using System.Reflection;
using System.Runtime.Loader;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;

namespace Daybook.Deploys.Tests;

/// <summary>An assembly that a test has compiled.</summary>
internal sealed class CompiledCode
{
    private const string Usings = "global using System; global using System.Collections.Generic; global using System.Linq; " +
        "global using System.Text.Json; global using System.Text.Json.Serialization; global using Daybook;";

    private static readonly MetadataReference[] s_references =
    [
        .. ((string)AppContext.GetData("TRUSTED_PLATFORM_ASSEMBLIES")!).Split(Path.PathSeparator).DistinctBy(Path.GetFileName)
            .Where(path => !Path.GetFileName(path).StartsWith("Microsoft.CodeAnalysis", StringComparison.Ordinal))
            .Select(path => MetadataReference.CreateFromFile(path)),
    ];

    private readonly string _name;
    private readonly byte[] _image;
    private readonly CompiledCode[] _libraries = [];

    public CompiledCode(string name, string source, params CompiledCode[] libraries)
        : this(Parse(name, source).AddReferences(libraries.Select(library => MetadataReference.CreateFromImage(library._image)))) =>
        _libraries = libraries;

    public CompiledCode(Compilation compilation)
    {
        using var image = new MemoryStream();
        var result = compilation.Emit(image);
        Assert.True(result.Success, string.Join('\n', result.Diagnostics.Where(each => each.Severity == DiagnosticSeverity.Error)));
        _name = compilation.AssemblyName!;
        _image = image.ToArray();
    }

    public static Compilation Parse(string name, string source)
    {
        var options = new CSharpCompilationOptions(OutputKind.DynamicallyLinkedLibrary, optimizationLevel: OptimizationLevel.Release,
            deterministic: true, nullableContextOptions: NullableContextOptions.Enable);
        return CSharpCompilation.Create(name, [CSharpSyntaxTree.ParseText(Usings + source)], s_references, options);
    }

    /// <summary>Loads it as a new process would: with new static fields and cold caches, also in its libraries and in Noda Time.</summary>
    public Assembly Load() => LoadInto(new Context(_libraries));

    public void Save(string path) => File.WriteAllBytes(path, _image);

    private Assembly LoadInto(AssemblyLoadContext context) => context.LoadFromStream(new MemoryStream(_image));

    private sealed class Context(CompiledCode[] libraries) : AssemblyLoadContext
    {
        protected override Assembly? Load(AssemblyName assemblyName) => assemblyName.Name!.StartsWith("NodaTime", StringComparison.Ordinal)
            ? LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, $"{assemblyName.Name}.dll"))
            : Array.Find(libraries, library => library._name == assemblyName.Name)?.LoadInto(this);
    }
}
