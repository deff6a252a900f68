namespace Daybook.Diagnostics;

/// <summary>Runs work in its span. The plan is null while nobody listens, and the work is then only called.</summary>
internal static class SpanPlanExtensions
{
    public static ValueTask<T> RunAsync<T>(this SpanPlan? plan, Func<SafeActivity?, ValueTask<T>> work) =>
        plan is null ? work(null) : plan.Source.TraceAsync(plan, work);

    public static ValueTask RunAsync(this SpanPlan? plan, Func<SafeActivity?, ValueTask> work) =>
        plan is null ? work(null) : TraceAsync(plan, work);

    private static async ValueTask TraceAsync(SpanPlan plan, Func<SafeActivity?, ValueTask> work) =>
        await plan.Source.TraceAsync(plan, async span =>
        {
            await work(span).ConfigureAwait(false);
            return true;
        }).ConfigureAwait(false);
}
