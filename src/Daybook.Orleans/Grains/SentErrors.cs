using System.Reflection;
using System.Runtime.CompilerServices;
using System.Runtime.ExceptionServices;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Orleans.Serialization;

namespace Daybook.Orleans.Grains;

/// <summary>An exception on its way from a grain to a caller in another process.</summary>
/// <param name="Code">The <see cref="ErrorCode"/>; -1 for an exception without one.</param>
/// <param name="Message">The message.</param>
/// <param name="Type">The name of its type, with the assembly.</param>
/// <param name="Fields">The fields that Daybook's types add, each as JSON.</param>
/// <param name="StackTrace">Where it was thrown.</param>
/// <param name="Inner">Its inner exception, if it has one.</param>
[GenerateSerializer]
[Immutable]
[Alias("daybook.error")]
internal readonly record struct SentError(
    [property: Id(0)] int Code, [property: Id(1)] string Message, [property: Id(2)] string? Type,
    [property: Id(3)] Dictionary<string, string>? Fields, [property: Id(4)] string? StackTrace, [property: Id(5)] SentError[]? Inner);

/// <summary>
/// Converts exceptions of any Daybook package, most of which this one does not reference. A public type arrives as itself if the receiver
/// has its package. Any other arrives as a <see cref="DaybookException"/> with its code if it is one, and as Orleans' fallback if not.
/// </summary>
internal static class SentErrors
{
    private const int NoCode = -1;
    private const BindingFlags Declared = BindingFlags.Instance | BindingFlags.Public | BindingFlags.NonPublic | BindingFlags.DeclaredOnly;

    private static readonly ConstructorInfo s_constructor = typeof(Exception).GetConstructor([typeof(string), typeof(Exception)])!;

    private static readonly JsonSerializerOptions s_json = new()
    {
        TypeInfoResolver = new DefaultJsonTypeInfoResolver { Modifiers = { LeaveOutSuccessors } },
    };

    public static bool IsOurs(AssemblyName assembly) => assembly.Name?.StartsWith("Daybook.", StringComparison.Ordinal) == true;

    public static SentError Of(Exception error)
    {
        var type = error.GetType();
        return new SentError(
            error is DaybookException ours ? (int)ours.Code : NoCode, error.Message, $"{type.FullName}, {type.Assembly.GetName().Name}",
            IsRebuilt(type) ? TryWriteFields(error) : null, error.StackTrace, error.InnerException is { } inner ? [Of(inner)] : null);
    }

    public static Exception ToException(SentError sent)
    {
        var inner = sent.Inner is [var cause] ? ToException(cause) : null;
        var error = TryRebuild(sent, inner) ?? (sent.Code == NoCode
            ? new UnavailableExceptionFallbackException($"{sent.Type?.Split(',')[0]}: {sent.Message}", inner!)
            : (Exception)new DaybookException((ErrorCode)sent.Code, sent.Message, inner));
        return sent.StackTrace is { } trace ? ExceptionDispatchInfo.SetRemoteStackTrace(error, trace) : error;
    }

    /// <summary>The fields of internal types never leave the process: they may refer to keys.</summary>
    private static bool IsRebuilt(Type type) =>
        type is { IsPublic: true, IsAbstract: false } && type.IsSubclassOf(typeof(Exception)) && IsOurs(type.Assembly.GetName());

    private static IEnumerable<FieldInfo> FieldsOf(Type type) =>
        IsOurs(type.Assembly.GetName()) ? type.GetFields(Declared).Concat(FieldsOf(type.BaseType!)) : [];

    /// <summary>A computed property of an identifier's own type, such as <see cref="EntryId.Next"/>, would never end.</summary>
    private static void LeaveOutSuccessors(JsonTypeInfo contract)
    {
        foreach (var property in contract.Properties.Where(found => found.Set is null && found.PropertyType == contract.Type).ToArray())
            contract.Properties.Remove(property);
    }

    private static string NameOf(FieldInfo field) => $"{field.DeclaringType!.Name}.{field.Name}";

    private static Dictionary<string, string>? TryWriteFields(Exception error)
    {
        try
        {
            return FieldsOf(error.GetType())
                .ToDictionary(NameOf, field => JsonSerializer.Serialize(field.GetValue(error), field.FieldType, s_json));
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // the code and the message still arrive
        }
    }

    private static Exception? TryRebuild(SentError sent, Exception? inner)
    {
        try
        {
            if (sent is not { Type: { } name, Fields: { } fields }
                || Type.GetType(name, assembly => IsOurs(assembly) ? Assembly.Load(assembly) : null, null) is not { } type
                || !IsRebuilt(type))
                return null;

            // The constructors compose the message from arguments that are not kept.
            var error = (Exception)RuntimeHelpers.GetUninitializedObject(type);
            s_constructor.Invoke(error, [sent.Message, inner]);
            foreach (var field in FieldsOf(type))
                field.SetValue(error, JsonSerializer.Deserialize(fields[NameOf(field)], field.FieldType, s_json));
            return error;
        }
        catch (Exception e) when (e is not OutOfMemoryException)
        {
            return null; // this process lacks the package, or has another version of it
        }
    }
}
