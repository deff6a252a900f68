namespace Daybook.Core.Features;

/// <summary>Deletes expired events in a book with retention policies.</summary>
internal sealed class RetentionFeature : BookFeature
{
    public override void Prepare(DaybookBuilder builder, BookPlan plan)
    {
        if (builder.Retention?.For(plan.Models.First) is { } rules)
            plan.Features.Services.Add(rules);
    }

    public override void Attach(Book book, FeatureParts parts)
    {
        if (parts.Services.Find<RetentionRules>() is { } rules)
            parts.AddPartitionJob(parts.Services.Add(new ExpiryWorker(book.Engine, rules)).JobOf);
    }
}

internal static class RetentionAccess
{
    extension(DaybookBuilder builder)
    {
        /// <summary>Which events expire; null for none.</summary>
        public RetentionPolicies? Retention => builder.Settings.Find<RetentionPolicies>();
    }

    extension(Book book)
    {
        /// <summary>Null in a book that keeps everything.</summary>
        public ExpiryWorker? Expiry => book.Features.Services.Find<ExpiryWorker>();
    }
}
