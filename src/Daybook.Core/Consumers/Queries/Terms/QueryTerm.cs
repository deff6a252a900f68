using System.Diagnostics.CodeAnalysis;
using System.Linq.Expressions;

namespace Daybook.Projections.Queries;

/// <summary>A condition of a <see cref="QueryPlan"/> that goes beyond comparing a property with a value.</summary>
/// <param name="Term">What a store checks in the stored JSON.</param>
/// <param name="Test">Checks a document instead. It may reject more than the term does, and must not run concurrently.</param>
[Experimental("DAYBOOK900")]
public sealed record QueryCondition(QueryTerm Term, Func<object, bool> Test);

/// <summary>A value or a condition that a storage provider computes from a document's JSON.</summary>
/// <remarks>A value that is computed from null is null. A list that is null or missing is empty.</remarks>
[Experimental("DAYBOOK900")]
public abstract record QueryTerm
{
    private QueryTerm()
    {
    }

    /// <summary>The conditions that must all hold for this one.</summary>
    public IEnumerable<QueryTerm> Conjuncts() =>
        this is Operation { Operator: ExpressionType.AndAlso } all ? all.Operands.SelectMany(each => each.Conjuncts()) : [this];

    internal static QueryTerm Of(ExpressionType kind, params QueryTerm[] operands) => new Operation(kind, operands);

    /// <summary>The current element of the enclosing <see cref="Any"/> or <see cref="Count"/> that has this number.</summary>
    public sealed record Element(int Number) : QueryTerm;

    /// <summary>A dictionary's value for a key.</summary>
    public sealed record Entry(Value Dictionary, string Key) : QueryTerm;

    /// <summary>A property of an <see cref="Element"/> or <see cref="Entry"/>, or of the document if the owner is null.</summary>
    /// <remarks>An empty path means the owner itself.</remarks>
    public sealed record Value(QueryTerm? Owner, QueryProperty Property) : QueryTerm;

    /// <summary>A value of the caller, as text.</summary>
    public sealed record Constant(string? Text, QueryValueKind Kind) : QueryTerm;

    /// <summary>An operator: a comparison as in <see cref="QueryFilter"/>, logic, <c>??</c>, or exact arithmetic.</summary>
    /// <remarks><c>AndAlso</c> and <c>OrElse</c> have any number of operands. <c>Divide</c>, <c>Modulo</c>, <c>And</c> and <c>Or</c> work
    /// on integers.</remarks>
    public sealed record Operation(ExpressionType Operator, IReadOnlyList<QueryTerm> Operands) : QueryTerm;

    /// <summary>An integer, wrapped into a range as by an unchecked overflow.</summary>
    public sealed record Wrapped(QueryTerm Number, decimal Min, decimal Max) : QueryTerm;

    /// <summary>The nearest <see cref="decimal"/>, with ties to even; null if the number is too large.</summary>
    public sealed record Rounded(QueryTerm Number) : QueryTerm;

    /// <summary>A part of an ISO 8601 date or time, without regard to its offset. It has the name of a property of
    /// <see cref="DateTime"/>.</summary>
    public sealed record DatePart(Value Time, string Name) : QueryTerm;

    /// <summary>The number of elements that meet a condition.</summary>
    public sealed record Count(Value List, Element Each, QueryTerm Condition) : QueryTerm;

    /// <summary>Whether any element meets a condition.</summary>
    public sealed record Any(Value List, Element Each, QueryTerm Condition) : QueryTerm;

    /// <summary>Whether a property of any element has one of some values. Numbers are stored as JSON numbers.</summary>
    public sealed record Has(Value List, QueryProperty Member, IReadOnlyList<string> Values) : QueryTerm;

    /// <summary>Whether a dictionary has a key.</summary>
    public sealed record Exists(Entry Key) : QueryTerm;

    /// <summary>Whether the properties of an owner, as in <see cref="Value"/>, meet a choice.</summary>
    public sealed record Filters(QueryTerm? Owner, QueryChoice Choice) : QueryTerm;

    /// <summary>Whether a property of the document equals a JSON object or array.</summary>
    public sealed record SameJson(QueryProperty Property, string Json) : QueryTerm;

    /// <summary>Whether a text contains a sequence of characters. For each place, it lists the characters that match.</summary>
    public sealed record Pattern(QueryTerm Text, IReadOnlyList<IReadOnlyList<string>> Places, bool IsAtStart, bool IsAtEnd) : QueryTerm;

    /// <summary>Whether each prefix starts a word of the texts. The prefixes are lowercase words without accents.</summary>
    public sealed record Words(IReadOnlyList<QueryProperty> Texts, IReadOnlyList<string> Prefixes) : QueryTerm;
}
