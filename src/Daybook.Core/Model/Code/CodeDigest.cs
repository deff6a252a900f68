using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text;

namespace Daybook.Core.Model;

/// <summary>
/// Writes a text that changes when the code that some methods can run does. It follows calls through the application and its libraries. It
/// has no metadata token, assembly version or compiler-generated name, so a rebuild with unrelated changes gives the same text.
/// An assembly that exceeds the <see cref="CodeBounds"/> is described as an <see cref="OpaqueLibrary"/>.
/// </summary>
/// <remarks>The text is hashed into stored fingerprints. A change to it makes every application rebuild all its states once.</remarks>
[RequiresUnreferencedCode(TypeReflection.Needed)]
[RequiresDynamicCode(TypeReflection.Needed)]
internal sealed class CodeDigest
{
    public const BindingFlags Declared =
        BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.Instance | BindingFlags.Static | BindingFlags.DeclaredOnly;

    private readonly StringBuilder _text = new();
    private readonly Queue<Action> _pending = [];

    private CodeDigest(IReadOnlyCollection<Assembly> roots, CodeOrigin origin)
    {
        Origin = origin;
        Bounds = new(roots, Origin);
        Members = new(this);
        Calls = new(this);
        Values = new(this);
        Statics = new(this);
        Captured = new(this);
        foreach (var library in origin.Opaque)
            Write($"library {OpaqueLibrary.Of(library).Modules}");
    }

    public CodeBounds Bounds { get; }

    /// <summary>Whether an assembly has exceeded its bound, so that the digest will be discarded and further work is useless.</summary>
    public bool IsVoid => Bounds.Exceeded is not null;

    public int Length => _text.Length;

    public CodeOrigin Origin { get; }

    public StaticValues Statics { get; }

    public MemberText Members { get; }

    public IndirectCalls Calls { get; }

    public DeserializedValues Values { get; }

    public CapturedValues Captured { get; }

    /// <summary>The fields that the code reads through an automatic property which overrides or implements another.</summary>
    public HashSet<FieldInfo> ReadIndirectly { get; } = [];

    /// <summary>The fields that the code increments. They count its calls, and do not configure it.</summary>
    public HashSet<FieldInfo> Counters { get; } = [];

    /// <summary>The application's types that the code tests values for.</summary>
    public HashSet<Type> Tested { get; } = [];

    /// <summary>The application's types that the code passes to generic methods and classes, which may test values for them.</summary>
    public HashSet<Type> TypeArguments { get; } = [];

    /// <summary>The instance fields that the code uses, and whether it changes them outside a constructor.</summary>
    public Dictionary<FieldInfo, bool> IsChanged { get; } = [];

    /// <summary>The instance fields that the code uses outside constructors.</summary>
    public HashSet<FieldInfo> UsedByMethods { get; } = [];

    /// <summary>Describes code. Whenever an assembly exceeds its bound, it starts again without reading that assembly.</summary>
    /// <param name="roots">The assemblies of the methods at which the digest starts.</param>
    /// <param name="describe">Fills a new digest, and returns the result. It may run several times.</param>
    /// <param name="origin">Tells which assemblies are read; null for all but those of .NET and Daybook.</param>
    public static T Of<T>(IReadOnlyCollection<Assembly> roots, Func<CodeDigest, T> describe, CodeOrigin? origin = null)
    {
        var digest = new CodeDigest(roots, origin ?? new());
        while (true)
        {
            var result = describe(digest);
            if (digest.Bounds.Exceeded is not { } library)
                return result;
            var counters = digest.Counters;
            digest = new(roots, digest.Origin.Without(library));
            digest.Counters.UnionWith(counters);
        }
    }

    /// <summary>Adds a method, and all that it uses.</summary>
    public void Add(string role, MethodBase method) => Write($"{role} {Members.Of(method)}");

    public void Write(string line) => _text.Append(line).Append('\n');

    /// <summary>Queues work. A queue keeps the order of first use, and the stack flat.</summary>
    public void Later(Action describe) => _pending.Enqueue(describe);

    /// <summary>Follows all that was added so far. More can be added afterwards.</summary>
    public void Follow()
    {
        do
        {
            while (!IsVoid && _pending.TryDequeue(out var describe))
                Run(describe);
            if (IsVoid)
                return;
            Calls.AddOverrides();
        }
        while (_pending.Count > 0);
    }

    /// <inheritdoc cref="Follow"/>
    /// <returns>The text so far.</returns>
    public string Finish()
    {
        Follow();
        return IsVoid ? "" : _text.ToString();
    }

    private void Run(Action describe)
    {
        try
        {
            describe();
        }
        catch (Exception e) when (CodeReader.IsUnreadable(e))
        {
            Write("unreadable");
        }
    }
}
