using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;

namespace Daybook.Projections.Queries;

/// <summary>Translates a lambda of a query into parts of a plan. What it rejects is rejected for every sink.</summary>
internal sealed class QueryLambda(LambdaExpression lambda, JsonSerializerOptions json)
{
    // Expression trees find the operators of decimal by reflection, so a trimmed program must keep them.
    [DynamicDependency(DynamicallyAccessedMemberTypes.PublicMethods, typeof(decimal))]
    public QueryFilter[] ToFilters() => FiltersOf(lambda.Body);

    public QuerySort ToSort(bool isDescending)
    {
        var (path, form) = PropertyOf(lambda.Body);
        return form.HasOrder || form.Type.IsEnum ? new QuerySort(new QueryProperty(path, form.Kind), isDescending) : throw Unordered(form);
    }

    private QueryFilter[] FiltersOf(Expression condition)
    {
        switch (condition)
        {
            case BinaryExpression { NodeType: ExpressionType.AndAlso } both:
                return [.. FiltersOf(both.Left), .. FiltersOf(both.Right)];
            case BinaryExpression { NodeType: ExpressionType.OrElse } optional when !UsesDocument(optional.Left):
                return ValueOf(optional.Left) is true ? [] : FiltersOf(optional.Right);
            case BinaryExpression test when Mirrored(test.NodeType) is { } mirrored && UsesDocument(test.Left) != UsesDocument(test.Right):
                return UsesDocument(test.Left)
                    ? [Filter(test.Left, test.NodeType, ValueOf(test.Right))]
                    : [Filter(test.Right, mirrored, ValueOf(test.Left))];
            case UnaryExpression { NodeType: ExpressionType.Not, Operand: MemberExpression negated }:
                return [Flag(negated, false)];
            case MemberExpression flag:
                return [Flag(flag, true)];
            default:
                throw Unsupported($"'{condition}' is not supported. Compare a property with a value, and join comparisons with &&");
        }
    }

    private QueryFilter Flag(MemberExpression flag, bool isSet) =>
        flag is { Member.Name: "HasValue", Expression: { } owner } && Nullable.GetUnderlyingType(owner.Type) is not null
            ? Filter(owner, isSet ? ExpressionType.NotEqual : ExpressionType.Equal, null)
            : Filter(flag, ExpressionType.Equal, isSet);

    private QueryFilter Filter(Expression property, ExpressionType comparison, object? value)
    {
        var (path, form) = PropertyOf(property);
        if (comparison is not (ExpressionType.Equal or ExpressionType.NotEqual) && !form.HasOrder)
            throw Unordered(form);
        var (text, kind) = value is null ? (null, form.Kind) : Operand(form, value);
        return text?.Contains('\0') != true && QueryValue.Parse(text, kind) is not null
            ? new QueryFilter(new QueryProperty(path, kind), comparison, text)
            : throw Invalid("the value contains U+0000, or is not in the property's format. Pass a value that a document can hold");
    }

    /// <summary>Writes a value as the property would be written. C# has widened enums, characters and small numbers.</summary>
    private (string? Text, QueryValueKind Kind) Operand(PropertyForm form, object value)
    {
        if (form.Type.IsEnum && value.GetType().IsPrimitive)
            value = Enum.ToObject(form.Type, value);
        else if (form.Type == typeof(char) && value is int code and >= 0 and <= char.MaxValue)
            value = (char)code;
        else if (form.Kind == QueryValueKind.Number && IsNumber(form.Type) && IsNumber(value.GetType()) && value.GetType() != form.Type)
            return (Convert.ToString(value, CultureInfo.InvariantCulture), form.Kind);
        if (value is string or char)
            WellFormed.Check(value.ToString()!, "A value in the query");
        JsonElement written;
        try
        {
            written = form.Write(value);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw Invalid($"the value cannot be serialized as a {form.Type.Name}. Pass a value that a document can hold", error);
        }
        if (written.ValueKind is JsonValueKind.Object or JsonValueKind.Array)
            throw Unsupported($"a {form.Type.Name} is not a single JSON value. Compare one of its properties, or compare it with null");
        var isWrappedNumber = written.ValueKind == JsonValueKind.Number && !form.Type.IsEnum;
        return (QueryValue.TextOf(written), isWrappedNumber ? QueryValueKind.Number : form.Kind);
    }

    private (string[] Path, PropertyForm Form) PropertyOf(Expression property)
    {
        var chain = new List<JsonPropertyInfo>();
        var at = Unwrapped(property);
        for (; at is MemberExpression { Expression: { } owner } member; at = Unwrapped(owner))
            chain.Insert(0, Serialized(member.Member, owner.Type));
        if (at != lambda.Parameters[0] || chain.Count == 0)
            throw Unsupported($"'{property}' is not a property of the document. Store the result in a property, and query that");
        if (chain.SkipLast(1).FirstOrDefault(info => info.CustomConverter is not null) is { } converted)
            throw Unsupported($"{converted.Name} has a JSON converter, which hides its properties. Compare it as a whole");
        return (chain.Select(info => info.Name).ToArray(), PropertyForm.Of(chain[^1]));
    }

    private JsonPropertyInfo Serialized(MemberInfo member, Type owner)
    {
        var property = (json.TryGetTypeInfo(owner, out var type) ? type.Properties : []).FirstOrDefault(
            info => info.Get is not null && info.AttributeProvider is MemberInfo written && written.Name == member.Name)
            ?? throw Unsupported($"{member.Name} is not serialized. Store it in a property of the document, and query that");
        var ignored = member.GetCustomAttribute<JsonIgnoreAttribute>()?.Condition ?? json.DefaultIgnoreCondition;
        var isNullable = !property.PropertyType.IsValueType || Nullable.GetUnderlyingType(property.PropertyType) is not null;
        return isNullable || ignored != JsonIgnoreCondition.WhenWritingDefault
            ? property
            : throw Unsupported($"the JSON omits {member.Name} when it has its default value. Mark it [JsonIgnore(Condition = " +
                "JsonIgnoreCondition.Never)], and raise the projection's version");
    }

    /// <summary>Removes conversions that do not change the value.</summary>
    private static Expression Unwrapped(Expression expression) => expression switch
    {
        UnaryExpression { NodeType: ExpressionType.Convert or ExpressionType.ConvertChecked } cast when KeepsValue(cast) =>
            Unwrapped(cast.Operand),
        MemberExpression { Member.Name: "Value", Expression: { } owner } when Nullable.GetUnderlyingType(owner.Type) is not null =>
            Unwrapped(owner),
        _ => expression,
    };

    private static bool KeepsValue(UnaryExpression cast)
    {
        var source = Nullable.GetUnderlyingType(cast.Operand.Type) ?? cast.Operand.Type;
        var target = Nullable.GetUnderlyingType(cast.Type) ?? cast.Type;
        return source == target || (!target.IsValueType && cast.Method is null)
            || (IsNumber(source) && IsNumber(target) && Type.GetTypeCode(source) <= Type.GetTypeCode(target));
    }

    private static bool IsNumber(Type type) => Type.GetTypeCode(type) is >= TypeCode.Char and <= TypeCode.Decimal;

    private static ExpressionType? Mirrored(ExpressionType comparison) => comparison switch
    {
        ExpressionType.Equal or ExpressionType.NotEqual => comparison,
        ExpressionType.LessThan => ExpressionType.GreaterThan,
        ExpressionType.LessThanOrEqual => ExpressionType.GreaterThanOrEqual,
        ExpressionType.GreaterThan => ExpressionType.LessThan,
        ExpressionType.GreaterThanOrEqual => ExpressionType.LessThanOrEqual,
        _ => null,
    };

    private static object? ValueOf(Expression value) => value is ConstantExpression constant
        ? constant.Value
        : Expression.Lambda<Func<object?>>(Expression.Convert(value, typeof(object))).Compile(preferInterpretation: true)();

    private bool UsesDocument(Expression expression)
    {
        var search = new ParameterSearch(lambda.Parameters[0]);
        search.Visit(expression);
        return search.IsFound;
    }

    private ArgumentException Unordered(PropertyForm form) =>
        Unsupported($"the JSON of this {form.Type.Name} does not sort as its values do. Store a number next to it, and query that");

    /// <summary>The error for a mistake in the code, which an HTTP client must neither see nor be blamed for.</summary>
    private ArgumentException Unsupported(string why) => new($"Documents cannot be queried by '{lambda}': {why}.");

    /// <summary>The error for a value, which may come from a client.</summary>
    private static DaybookException Invalid(string why, Exception? error = null) =>
        new(ErrorCode.InvalidArgument, $"Documents cannot be queried: {why}.", error);

    private sealed class ParameterSearch(ParameterExpression parameter) : ExpressionVisitor
    {
        public bool IsFound { get; private set; }

        protected override Expression VisitParameter(ParameterExpression node)
        {
            IsFound |= node == parameter;
            return node;
        }
    }
}
