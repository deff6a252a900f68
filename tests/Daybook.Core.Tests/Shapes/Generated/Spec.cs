using System.Collections.Immutable;
using System.Text.Json;
using System.Text.Json.Serialization;

namespace Daybook.Core.Tests.Shapes.Generated;

/// <summary>A type as its author thinks of it. Members, constants and derived types keep their id through renames.</summary>
internal abstract record Spec;

internal sealed record ScalarSpec(Type Type) : Spec;

/// <param name="Definition">The generic type; null for an array.</param>
/// <param name="Item">The items.</param>
internal sealed record ListSpec(Type? Definition, Spec Item) : Spec;

internal sealed record MapSpec(Spec Key, Spec Item) : Spec;

internal sealed record EnumSpec(ImmutableList<(int Id, string Name, long Number)> Constants, Type Underlying) : Spec;

internal sealed record ObjectSpec(ImmutableList<MemberSpec> Members, bool IsStruct = false, bool IsClosed = false) : Spec;

internal sealed record FamilySpec(ImmutableList<(int Id, object Discriminator, ObjectSpec Type)> Variants, bool IsAbstract) : Spec;

internal enum MemberStyle { Property, Parameter, OptionalParameter, Required }

internal sealed record MemberSpec(int Id, string Name, Spec Type)
{
    public MemberStyle Style { get; init; }

    public bool IsNullable { get; init; }

    /// <summary>Selects the initial value, if the type can have a constant; 0 for none.</summary>
    public int Default { get; init; }

    public bool OmitsDefault { get; init; }

    /// <summary>Selects a converter, if the type has any; 0 for none.</summary>
    public int Converter { get; init; }

    public JsonNumberHandling? Numbers { get; init; }
}

public abstract class Scaled(int factor) : JsonConverter<decimal>
{
    public override decimal Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        reader.GetDecimal() / factor;

    public override void Write(Utf8JsonWriter writer, decimal value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(value * factor);
}

public sealed class Cents() : Scaled(100);

public sealed class Mills() : Scaled(1000);

public abstract class UnixTime(int milliseconds) : JsonConverter<DateTimeOffset>
{
    public override DateTimeOffset Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
        DateTimeOffset.FromUnixTimeMilliseconds(reader.GetInt64() * milliseconds);

    public override void Write(Utf8JsonWriter writer, DateTimeOffset value, JsonSerializerOptions options) =>
        writer.WriteNumberValue(value.ToUnixTimeMilliseconds() / milliseconds);
}

public sealed class UnixSeconds() : UnixTime(1000);

public sealed class UnixMilliseconds() : UnixTime(1);

public sealed class NamesOnly() : JsonStringEnumConverter(allowIntegerValues: false);
