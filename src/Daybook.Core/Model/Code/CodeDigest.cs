using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text;

namespace Daybook.Core.Model;

/// <summary>
/// Writes a text that changes when the code that some methods can run does. It follows calls through the application and its libraries. It
/// has no metadata token, assembly version or compiler-generated name, so a rebuild with unrelated changes gives the same text.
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

    public CodeDigest() => (Members, Calls, Values, Captured) = (new(this), new(this), new(this), new(this));

    public CodeOrigin Origin { get; } = new();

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

    /// <summary>The instance fields that the code uses, and whether it changes them outside a constructor.</summary>
    public Dictionary<FieldInfo, bool> IsChanged { get; } = [];

    /// <summary>Adds a method, and all that it uses.</summary>
    public void Add(string role, MethodBase method) => Write($"{role} {Members.Of(method)}");

    public void Write(string line) => _text.Append(line).Append('\n');

    /// <summary>Queues work. A queue keeps the order of first use, and the stack flat.</summary>
    public void Later(Action describe) => _pending.Enqueue(describe);

    /// <summary>Follows all that was added so far. More can be added afterwards.</summary>
    /// <returns>The text so far.</returns>
    public string Finish()
    {
        do
        {
            while (_pending.TryDequeue(out var describe))
                Run(describe);
            Calls.AddOverrides();
        }
        while (_pending.Count > 0);
        return _text.ToString();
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
