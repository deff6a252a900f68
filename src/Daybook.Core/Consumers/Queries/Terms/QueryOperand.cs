using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>A value in a lambda, as this process and a sink compute it.</summary>
/// <param name="Read">Computes it from a document. It is null if it depends on something that is missing.</param>
/// <param name="Term">Computes it from the stored JSON; null unless that is known to give the result of C#.</param>
/// <param name="Declared">Identifies it in cursors.</param>
/// <param name="Members">The members that it reads.</param>
internal sealed record QueryOperand(
    Func<object, object?> Read, QueryTerm? Term, IReadOnlyList<QueryFilter> Declared, IReadOnlyList<QueryMember> Members)
{
    /// <summary>The value, if the caller has given it.</summary>
    public object? Given { get; private init; }

    /// <summary>For a bool, the condition that holds at least if it is true.</summary>
    public QueryTerm? Condition { get; init; }

    /// <summary>Whether the condition also holds only then.</summary>
    public bool IsExact { get; init; } = true;

    /// <summary>For a text in lower or upper case, the original text and the conversion.</summary>
    public (QueryTerm Text, Func<string, string> Convert)? Cased { get; init; }

    /// <summary>Whether the default JSON of a type compares as its values do, and as <see cref="PlainText"/> writes them.</summary>
    public static bool IsPlain(Type type) => NumberCasts.IsNumber(type) || type == typeof(string) || type == typeof(bool)
        || type == typeof(Guid) || type == typeof(DateOnly) || type == typeof(DateTime) || type == typeof(DateTimeOffset);

    public static QueryOperand Of(object? value, Type type)
    {
        type = value?.GetType() ?? QueryExpressions.Plain(type);
        var kind = PlainText.KindOf(type);
        var text = value is null ? null : PlainText.Of(value, kind);
        if (value is string or char)
            WellFormed.Check(text!, "A value in the query");
        if (text?.Contains('\0') == true)
            throw QueryComparison.Invalid("the value contains U+0000. Pass another value");
        // PostgreSQL compares U+0000 as U+0001.
        var isStorable = IsPlain(type) && text?.Contains('\u0001') != true && (value is not (double or float) || char.IsDigit(text![^1]));
        var declared = TranslatedFilter.Mark(ExpressionType.Equal) with { Value = text };
        return new(_ => value, isStorable ? new QueryTerm.Constant(text, kind) : null, [declared], []) { Given = value };
    }

    public static QueryOperand Of(QueryMember member)
    {
        var form = member.Form;
        var isPlain = form is { IsBuiltIn: true, AllowsNaN: false } && IsPlain(form.Type) && form.Type != typeof(char)
            && form.Kind == PlainText.KindOf(form.Type);
        return new(member.ValueIn, isPlain ? member.Term : null, member.Declared, [member]);
    }

    /// <summary>A value that is computed from others.</summary>
    public static QueryOperand Of(string name, Func<object, object?> read, QueryTerm? term, params QueryOperand[] parts) =>
        new(read, term, [TranslatedFilter.Mark(name), .. parts.SelectMany(part => part.Declared)],
            [.. parts.SelectMany(part => part.Members)]);
}
