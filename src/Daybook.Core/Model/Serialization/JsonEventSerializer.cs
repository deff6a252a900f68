using System.Buffers;
using System.Collections.Concurrent;
using System.Diagnostics.CodeAnalysis;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Model;

namespace Daybook.Core.Serialization;

/// <summary>
/// The default event serializer, based on System.Text.Json. Pass source-generated contexts for speed. Other types fall back to reflection,
/// except in a trimmed application. Decimals keep their precision.
/// </summary>
public sealed class JsonEventSerializer : IEventSerializer
{
    [ThreadStatic]
    private static Utf8JsonWriter? t_writer;

    private readonly ConcurrentDictionary<Type, JsonTypeInfo> _types = new();
    private readonly JsonSerializerOptions _options;

    /// <summary>
    /// Creates a JSON event serializer that tries the given source-generated contexts first, and then reflection where it is available.
    /// </summary>
    /// <param name="resolvers">Source-generated contexts, tried in order before reflection.</param>
    public JsonEventSerializer(params IReadOnlyList<IJsonTypeInfoResolver> resolvers)
    {
        ArgumentNullException.ThrowIfNull(resolvers);
        Resolvers = [.. resolvers];
        _options = new JsonSerializerOptions(JsonSerializerDefaults.Web)
        {
            AllowOutOfOrderMetadataProperties = true, // a body that was stored as jsonb has its type discriminator anywhere
            TypeInfoResolver = JsonTypeInfoResolver.Combine(
                [.. resolvers, .. TypeReflection.IsSupported ? [new BoundedContracts()] : (IJsonTypeInfoResolver[])[]]),
        };
        _options.MakeReadOnly();
        RuntimeTypes = new(_options);
    }

    private JsonEventSerializer(JsonSerializerOptions options)
    {
        (_options = options).MakeReadOnly();
        RuntimeTypes = new(_options);
    }

    /// <summary>The same codec for states that are stored with their private members.</summary>
    internal JsonEventSerializer WithPrivateMembers => field ??= new(
        new JsonSerializerOptions(_options) { TypeInfoResolver = _options.TypeInfoResolver!.WithAddedModifier(PrivateMembers.Restore) });

    /// <summary>The resolvers that it was given.</summary>
    internal IReadOnlyList<IJsonTypeInfoResolver> Resolvers { get; } = [];

    internal JsonSerializerOptions Options => _options;

    internal RuntimeTypeCheck RuntimeTypes { get; }

    /// <summary>
    /// Has System.Text.Json forget types that were not used for a second. It remembers their members for the whole process, and looks for
    /// those to drop only when it meets a type.
    /// </summary>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    internal static void ForgetUnusedTypes() =>
        new JsonSerializerOptions { TypeInfoResolver = new DefaultJsonTypeInfoResolver() }.GetTypeInfo(typeof(Nothing));

    /// <inheritdoc/>
    public void Serialize(object value, IBufferWriter<byte> destination)
    {
        ArgumentNullException.ThrowIfNull(value);
        Serialize(value, value.GetType(), destination);
    }

    /// <summary>Writes a value as a type that it derives from declares it.</summary>
    internal void Serialize(object value, Type type, IBufferWriter<byte> destination)
    {
        ArgumentNullException.ThrowIfNull(destination);
        var writer = t_writer ??= new Utf8JsonWriter(Nowhere.Instance,
            new JsonWriterOptions { SkipValidation = true, Encoder = WholeTextEncoder.Instance });
        writer.Reset(destination);
        try
        {
            JsonSerializer.Serialize(writer, value, TypeInfo(type));
            writer.Flush();
        }
        catch (Exception e) // the value's own code runs here too
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"A value of type '{value.GetType()}' cannot be written as JSON: {ExceptionText.Of(e)}", e);
        }
        finally
        {
            writer.Reset(Nowhere.Instance);
        }
    }

    /// <inheritdoc/>
    public object Deserialize(Type type, ReadOnlySpan<byte> data)
    {
        try
        {
            return JsonSerializer.Deserialize(data, TypeInfo(type))
                ?? throw new DaybookException(ErrorCode.Corrupted, $"The body of an event of type '{type}' is null.");
        }
        catch (Exception e) when (e is not DaybookException) // the value's own code runs here too
        {
            throw new DaybookException(ErrorCode.Corrupted, $"The body is not valid JSON for '{type}': {ExceptionText.Of(e)}", e);
        }
    }

    private sealed class Nothing
    {
        public int Value { get; set; }
    }

    /// <summary>Where a writer that is not in use writes. A stream would cost it a buffer each time.</summary>
    private sealed class Nowhere : IBufferWriter<byte>
    {
        public static Nowhere Instance { get; } = new();

        public void Advance(int count)
        {
        }

        public Memory<byte> GetMemory(int sizeHint = 0) => new byte[Math.Max(1, sizeHint)];

        public Span<byte> GetSpan(int sizeHint = 0) => GetMemory(sizeHint).Span;
    }

    private JsonTypeInfo TypeInfo(Type type) =>
        _types.TryGetValue(type, out var info) ? info : _types.GetOrAdd(type, t => _options.GetTypeInfo(t));
}
