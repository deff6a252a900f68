using System.Globalization;
using System.Linq.Expressions;
using System.Reflection;
using System.Runtime.CompilerServices;
using System.Text.Json;
using Daybook.Core.Model;

namespace Daybook.Projections.Queries;

/// <summary>
/// Translates one comparison. The sink gets it only if comparing the stored JSON is known to give the result of C#. Otherwise the
/// comparison itself runs on each document.
/// </summary>
/// <param name="member">The side that reads the document.</param>
/// <param name="comparison">The operator, as if the member were on the left.</param>
/// <param name="value">The other side.</param>
/// <param name="test">The comparison in C#, with the value as a constant.</param>
internal sealed class QueryComparison(QueryMember member, ExpressionType comparison, object? value, BinaryExpression test)
{
    private PropertyForm Form => member.Form;

    private bool IsEquality => comparison is ExpressionType.Equal or ExpressionType.NotEqual;

    private bool HasOwnOperator => test.Method is { DeclaringType: { } type } && !KnownTypes.IsOfFramework(type);

    private Func<object?, object?> Compiled => field ??= member.Compile(test);

    public TranslatedFilter Translate()
    {
        if (!IsEquality && !Form.HasOrder)
            throw member.Unordered();
        if (value is null)
            return WithNull(Filter(null, Form.Kind));
        if (test.Method is null && !test.Left.Type.IsValueType)
            throw member.Unsupported($"'{test}' compares references, not values. Compare it with null, or use a type that defines ==");
        // C# widens enums, characters and small numbers.
        if (value.GetType() == Form.Type || !NumberCasts.IsNumber(Form.Type) || !NumberCasts.IsNumber(value.GetType()))
            return WithValue(value);
        var number = Filter(PlainText.OfNumber(value), QueryValueKind.Number);
        var magnitude = Math.Abs(double.Parse(number.Value!, CultureInfo.InvariantCulture));
        if (!(magnitude < member.ExactBelow)) // also NaN and infinity
            return InProcess(number);
        if (Form.IsPlainInteger)
            return member.IsStored && !HasOwnOperator ? InSink(number, number) : InProcess(number);
        return PropertySamples.Nearest(value, Form.Type) is { } nearest ? WithValue(nearest) : InProcess(number);
    }

    /// <summary>Whether an application's <c>==</c> or <c>!=</c> is known to treat only null as null.</summary>
    public static bool TreatsNullPlainly(MethodInfo comparison) => comparison.IsDefined(typeof(CompilerGeneratedAttribute), false)
        || (TypeReflection.IsSupported && PlainEquality.Of(comparison).IsPlain);

    private TranslatedFilter WithNull(QueryFilter filter)
    {
        var isPlain = !HasOwnOperator || Form.Type.IsValueType || TreatsNullPlainly(test.Method!);
        return member.IsStored && isPlain ? InSink(filter, Filter(null, Form.IndexKind)) : InProcess(filter);
    }

    /// <param name="nearest">The value, or the closest one of the property's type.</param>
    private TranslatedFilter WithValue(object nearest)
    {
        var written = Write(nearest);
        var kind = written.ValueKind == JsonValueKind.Number && !Form.Type.IsEnum ? QueryValueKind.Number : Form.Kind;
        var filter = Filter(QueryValue.TextOf(written), kind);
        if (!Form.IsBuiltIn && QueryValue.TextOf(Write(nearest)) != filter.Value) // such as encryption with a random nonce
            return InProcess(filter with { Value = null });
        var isComparable = IsEquality ? KeepsEquality(kind) : Form.KeepsOrder && !HasOwnOperator && filter.Value is not null;
        if (!member.IsStored || !isComparable || member.ExactBelow == 0 || PlainText.IsNaN(nearest))
            return InProcess(filter);
        // PostgreSQL compares U+0000 as U+0001.
        var exact = filter.Value?.Contains('\u0001') == true ? null
            : Form.IsBuiltIn && ReferenceEquals(nearest, value) ? comparison : ExactOperator(written);
        return exact is { } stored
            ? InSink(filter, filter with { Operator = stored })
            : InProcess(filter) with { Stored = comparison == ExpressionType.Equal ? [[filter]] : [[]] };
    }

    /// <summary>Casts and converters may round the value. C# tells whether a document with the rounded value matches.</summary>
    private ExpressionType? ExactOperator(JsonElement written) => Form.TryRead(written) is not { } rounded ? null
        : (comparison, Matches(rounded)) switch
        {
            (ExpressionType.Equal, true) or (ExpressionType.NotEqual, false) => comparison,
            (ExpressionType.Equal or ExpressionType.NotEqual, _) => null,
            (ExpressionType.LessThan or ExpressionType.LessThanOrEqual, var matches) =>
                matches ? ExpressionType.LessThanOrEqual : ExpressionType.LessThan,
            (_, var matches) => matches ? ExpressionType.GreaterThanOrEqual : ExpressionType.GreaterThan,
        };

    /// <summary>Whether values are equal exactly when their JSON is.</summary>
    private bool KeepsEquality(QueryValueKind kind)
    {
        if (!HasOwnOperator)
            return kind != QueryValueKind.Text || PropertyForm.HasOneText(Form.Type);
        return TypeReflection.IsSupported && !KnownTypes.IsOfFramework(Form.Type) && PlainEquality.Of(test.Method!).Covers(
            Form.Type, type => PropertyForm.HasOneText(type) || (kind == QueryValueKind.Number && NumberCasts.IsNumber(type)));
    }

    private bool Matches(object? stored)
    {
        if ((stored is not null && value is not null) || (HasOwnOperator && !Form.Type.IsValueType))
            return Compiled(stored) is true;
        return IsEquality && (stored is null && value is null) == (comparison == ExpressionType.Equal);
    }

    private TranslatedFilter InProcess(QueryFilter declared) =>
        TranslatedFilter.InProcess(declared, document => Matches(member.ValueIn(document)));

    /// <summary>Sinks order NaN as the greatest number, but in C# it is not greater than any.</summary>
    private TranslatedFilter InSink(QueryFilter declared, QueryFilter stored) => InProcess(declared) with
    {
        Stored = Form.AllowsNaN && comparison is ExpressionType.GreaterThan or ExpressionType.GreaterThanOrEqual
            ? [[stored, stored with { Operator = ExpressionType.NotEqual, Value = "NaN" }]]
            : [[stored]],
        IsExact = true,
    };

    private QueryFilter Filter(string? text, QueryValueKind kind) =>
        text?.Contains('\0') != true && QueryValue.Parse(text, kind) is not null
            ? new QueryFilter(new QueryProperty(member.Path, kind), comparison, text)
            : throw Invalid("the value contains U+0000, or is not in the property's format. Pass another value");

    private JsonElement Write(object operand) =>
        Write(Form, operand) is { ValueKind: not (JsonValueKind.Object or JsonValueKind.Array) } written
            ? written
            : throw member.Unsupported(
                $"a {Form.Type.Name} is not a single JSON value. Compare one of its properties, or compare it with null");

    public static JsonElement Write(PropertyForm form, object operand)
    {
        if (operand is string or char)
            WellFormed.Check(operand.ToString()!, "A value in the query");
        try
        {
            return form.Write(operand);
        }
        catch (Exception error) when (error is not OutOfMemoryException)
        {
            throw Invalid($"the value cannot be serialized as a {form.Type.Name}. Pass a value that a document can hold", error);
        }
    }

    /// <summary>The error for a value, which may come from a client.</summary>
    public static DaybookException Invalid(string why, Exception? error = null) =>
        new(ErrorCode.InvalidArgument, $"Documents cannot be queried: {why}.", error);
}
