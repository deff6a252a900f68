using System.Linq.Expressions;
using System.Text.Json;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Projections.Queries;
using Daybook.Testing.Compliance;

#pragma warning disable DAYBOOK900 // it stands for a sink

namespace Daybook.Core.Tests.Projections;

/// <summary>The generated queries of the compliance suite find a sink that runs a plan slightly wrong.</summary>
public sealed class SeededQueryBugTests : ProjectionCompliance
{
    private static readonly Dictionary<string, Func<QueryPlan, QueryPlan>> s_bugs = new()
    {
        ["!= drops nulls, as in SQL"] = plan =>
            Filtered(plan, f => f.Operator == ExpressionType.NotEqual ? [f, f with { Value = null }] : [f]),
        [">= is taken for >"] = plan =>
            Filtered(plan, f => [f.Operator == ExpressionType.GreaterThanOrEqual ? f with { Operator = ExpressionType.GreaterThan } : f]),
        ["NaN is greater than numbers"] = plan => Filtered(plan, f => f.Value == "NaN" ? [] : [f]),
        ["offsets are ignored"] = plan =>
            Filtered(plan, f => [f with { Property = Taken(f.Property, QueryValueKind.Instant, QueryValueKind.ClockTime) }]),
        ["an alternative is dropped"] = plan =>
            plan with { Choices = [.. plan.Choices.Select(c => new QueryChoice([.. c.Alternatives.Take(2)]))] },
        ["numbers sort as text"] = plan => plan with
        {
            Order = [.. plan.Order.Select(s => s with { Property = Taken(s.Property, QueryValueKind.Number, QueryValueKind.Text) })],
        },
    };

    private Func<QueryPlan, QueryPlan> _bug = plan => plan;

    public static TheoryData<string> Bugs => [.. s_bugs.Keys];

    [Theory, MemberData(nameof(Bugs))]
    public async Task Seeded_bug_is_found(string bug)
    {
        _bug = s_bugs[bug];

        var found = await Assert.ThrowsAsync<ComplianceException>(bug.Contains("sort", StringComparison.Ordinal)
            ? Query_with_generated_sort_keys_agrees_with_CSharp
            : bug.Contains("alternative", StringComparison.Ordinal) ? Query_with_generated_alternatives_agrees_with_CSharp
            : Query_with_generated_conditions_agrees_with_CSharp);

        Assert.Contains("o => ", found.Message, StringComparison.Ordinal);
    }

    protected override ValueTask<IProjectionSink> OpenSinkAsync() => new(new BuggySink(_bug));

    private static QueryPlan Filtered(QueryPlan plan, Func<QueryFilter, QueryFilter[]> change) =>
        plan with { Filters = [.. plan.Filters.SelectMany(change)] };

    private static QueryProperty Taken(QueryProperty property, QueryValueKind kind, QueryValueKind other) =>
        property.Kind == kind ? property with { Kind = other } : property;

    private sealed class BuggySink(Func<QueryPlan, QueryPlan> bug) : IProjectionSink
    {
        private readonly MemoryProjections _inner = new();

        public IProjectionWriter Writer<T>(IDocumentProjection<T> projection)
            where T : class => _inner.Writer(projection);

        public IReadModel<T> ReadModel<T>(IDocumentProjection<T> projection)
            where T : class => new PlanChanger<T>((IQueryableReadModel<T>)_inner.ReadModel(projection), bug);
    }
}

/// <summary>Shows each plan to a function, and runs what it returns.</summary>
internal sealed class PlanChanger<T>(IQueryableReadModel<T> inner, Func<QueryPlan, QueryPlan> change) : IQueryableReadModel<T>
    where T : class
{
    public JsonSerializerOptions Json => inner.Json;

    public bool SupportsChoices => true;

    public ValueTask<T?> GetAsync(string key, CancellationToken cancellationToken = default) => inner.GetAsync(key, cancellationToken);

    public IAsyncEnumerable<KeyValuePair<string, T>> QueryAsync(
        string? from = null, bool descending = false, int limit = int.MaxValue, CancellationToken cancellationToken = default) =>
        inner.QueryAsync(from, descending, limit, cancellationToken);

    public ValueTask<IReadOnlyList<(QueryPosition Position, T Document)>> FindAsync(
        QueryPlan plan, QueryPosition? after, int limit, CancellationToken cancellationToken = default) =>
        inner.FindAsync(change(plan), after, limit, cancellationToken);

    public ValueTask<long> CountAsync(QueryPlan plan, CancellationToken cancellationToken = default) =>
        inner.CountAsync(change(plan), cancellationToken);
}
