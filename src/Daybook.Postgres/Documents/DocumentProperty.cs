using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization.Metadata;
using Daybook.Projections.Queries;

namespace Daybook.Postgres.Documents;

/// <summary>The JSON form of a property in a document, which decides how SQL compares it.</summary>
internal enum DocumentValueKind
{
    Text,
    Number,
    Time,
    Json,
}

/// <summary>A property of a document, as an expression over the column <c>document</c>. Names and values are as serialized.</summary>
internal sealed class DocumentProperty
{
    private readonly LambdaExpression _lambda;
    private readonly string _path;
    private readonly Type _type;
    private readonly JsonSerializerOptions _json;
    private readonly DocumentValueKind? _kind;

    private DocumentProperty(LambdaExpression lambda, string[] names, JsonPropertyInfo property, JsonSerializerOptions json)
    {
        (_lambda, _type, _json) = (lambda, property.PropertyType, PropertyJson.Of(property, json));
        (Names, _path) = (names, PathOf(names));
        _kind = PropertyJson.KindOf(_type, _json);
    }

    /// <summary>The JSON names that lead to it, as an SQL literal.</summary>
    internal string Path => _path;

    internal string[] Names { get; }

    /// <summary>The objects on the way that are cast to a derived type, each with the number of names that lead to it.</summary>
    internal List<(int Depth, Type Declared, Type Derived)> Casts { get; private init; } = [];

    /// <summary>Limits an expression to the documents that have the types of the casts. For the others it is null.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the JSON does not tell the type.</exception>
    internal string Limited(string sql) => Casts.Aggregate(sql, (inner, cast) =>
        TypeConditions.Of(Names[..cast.Depth], cast.Declared, cast.Derived, _json) is { } hasType
            ? $"(case when {hasType} then {inner} end)"
            : throw Refused(_lambda, $"no type discriminator tells which {cast.Declared.Name} is a {cast.Derived.Name}. Use Query()"));

    /// <summary>Determined from the serializer's output for values of the type.</summary>
    internal DocumentValueKind Kind => _kind ?? DocumentValueKind.Text;

    /// <summary>The kind for a comparison with this serialized value; the kind of a value object is visible only in its values.</summary>
    internal DocumentValueKind KindFor(JsonValueKind written) => _kind is { } known and not DocumentValueKind.Json ? known : written switch
    {
        JsonValueKind.Number => DocumentValueKind.Number,
        JsonValueKind.Object or JsonValueKind.Array => DocumentValueKind.Json,
        _ => DocumentValueKind.Text,
    };

    /// <summary>The expression; an index on the same text serves it.</summary>
    internal string As(DocumentValueKind kind) => kind switch
    {
        DocumentValueKind.Number => CastAt(_path, "numeric"),
        DocumentValueKind.Time => CastAt(_path, "timestamptz"),
        DocumentValueKind.Json => $"(document #> {_path})",
        _ => TextAt(_path),
    };

    internal static string PathOf(IEnumerable<string> names) => $"'{{{string.Join(',', names.Select(Quoted))}}}'";

    internal static string TextAt(string path) => $"((document #>> {path}) collate \"C\")";

    internal static string CastAt(string path, string type) => $"((document #>> {path})::{type})";

    /// <summary>The expression that <c>InPostgres()</c> uses, for creating an index.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: its value depends on settings of the session, so the
    /// server refuses it.</exception>
    internal string Indexable => Kind != DocumentValueKind.Time
        ? As(Kind)
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"The time '{_lambda}' cannot be indexed, because Query() cannot compare its stored value. Store it in a plain property.");

    /// <summary>Requires that the server orders values of the property as .NET does.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: their text in a document sorts in another
    /// order.</exception>
    internal void RequireOrder()
    {
        if (Kind == DocumentValueKind.Text && !PropertyJson.SortsAsText(_type))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Documents cannot be ordered or ranged by '{_lambda}': the text that a document holds for a {_type.Name} sorts in " +
                "another order. Store a number beside it, such as its ticks, and use that.");
    }

    /// <summary>Requires that the stored JSON has the value that the lambda returns.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a cast changes it, or it may be outdated.</exception>
    internal void RequireStored()
    {
        if (_lambda.Body is UnaryExpression { NodeType: ExpressionType.Convert } cast && ChangesValue(cast))
        {
            throw Refused(_lambda, "the server compares the stored value, which this cast would change. Remove the cast, or store its " +
                "result in a property");
        }
        for (var at = Unboxed(_lambda.Body); at is MemberExpression { Expression: { } owner } member; at = Unboxed(owner))
        {
            if (!StableGetter.Is(member.Member))
            {
                throw Refused(_lambda, $"{member.Member.Name} may depend on more than the document, so its stored value may be " +
                    "outdated. Use Query(), or compare the properties that it is computed from. If it does not, mark it [DerivedValue]");
            }
        }
    }

    private bool ChangesValue(UnaryExpression cast)
    {
        var source = Nullable.GetUnderlyingType(cast.Operand.Type) ?? cast.Operand.Type;
        var target = Nullable.GetUnderlyingType(cast.Type) ?? cast.Type;
        return source != target && NumberCasts.IsNumber(source) && NumberCasts.IsNumber(target)
            ? NumberCasts.ExactBelow(source, target) == 0 || (source.IsEnum && Kind != DocumentValueKind.Number)
            : cast.Method?.Name == "op_Explicit";
    }

    /// <summary>A value in the form that a document would hold.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no document can hold it.</exception>
    internal JsonElement Written<TValue>(TValue value)
    {
        var (type, json) = value is null || _type.IsInstanceOfType(value) ? (_type, _json) : (typeof(TValue), _json);
        try
        {
            var written = JsonSerializer.SerializeToUtf8Bytes(value, type, json);
            StrictJson.Require(written, value, type, json);
            var element = JsonElement.Parse(written);
            return HoldsNull(element) ? throw new JsonException("a text holds U+0000") : element;
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The value '{value}' cannot be serialized as JSON, so no document holds it: {error.Message}", error);
        }
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is not a chain of serialized properties.</exception>
    internal static DocumentProperty Of(LambdaExpression lambda, JsonSerializerOptions json)
    {
        ArgumentNullException.ThrowIfNull(lambda);
        var (names, casts) = (new Stack<string>(), new List<(int Below, Type Declared, Type Derived)>());
        JsonPropertyInfo? property = null;
        var at = Uncast(lambda.Body);
        for (; at is MemberExpression { Expression: { } owner } member; at = Uncast(owner))
        {
            var info = PropertyOf(member.Member, owner.Type, json) ?? throw Refused(lambda, $"{member.Member.Name} is not serialized");
            names.Push(info.Name);
            property ??= info;
        }
        Expression Uncast(Expression outer)
        {
            var inner = Unboxed(outer);
            if (outer is UnaryExpression { Method: null, Type.IsValueType: false } && !outer.Type.IsAssignableFrom(inner.Type))
                casts.Add((names.Count, inner.Type, outer.Type));
            return inner;
        }
        return at == lambda.Parameters[0] && property is not null
            ? new DocumentProperty(lambda, [.. names], property, json)
            {
                Casts = casts.ConvertAll(cast => (names.Count - cast.Below, cast.Declared, cast.Derived)),
            }
            : throw Refused(lambda, "it is not a property of the document, or one of such a property");
    }

    private static Expression Unboxed(Expression expression) =>
        expression is UnaryExpression { NodeType: ExpressionType.Convert } convert ? convert.Operand : expression;

    private static JsonPropertyInfo? PropertyOf(MemberInfo member, Type owner, JsonSerializerOptions json)
    {
        try
        {
            return json.GetTypeInfo(owner).Properties.FirstOrDefault(
                p => p.Get is not null && p.AttributeProvider is MemberInfo written && written.Name == member.Name);
        }
        catch (Exception error) when (error is NotSupportedException or InvalidOperationException)
        {
            return null;
        }
    }

    private static bool HoldsNull(JsonElement element) => element.ValueKind switch
    {
        JsonValueKind.String => element.GetString()!.Contains('\0'),
        JsonValueKind.Array => element.EnumerateArray().Any(HoldsNull),
        JsonValueKind.Object => element.EnumerateObject().Any(p => p.Name.Contains('\0') || HoldsNull(p.Value)),
        _ => false,
    };

    private static string Quoted(string name) =>
        $"\"{name.Replace("\\", "\\\\", StringComparison.Ordinal).Replace("\"", "\\\"", StringComparison.Ordinal).Replace("'", "''", StringComparison.Ordinal)}\"";

    private static DaybookException Refused(LambdaExpression lambda, string why) =>
        new(ErrorCode.InvalidArgument, $"Documents cannot be queried by '{lambda}': {why}.");
}
