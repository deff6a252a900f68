using Daybook.Core.Features;

namespace Daybook;

/// <summary>Extension methods that configure when a book's events expire.</summary>
public static class RetentionBuilderExtensions
{
    /// <summary>
    /// Sets retention policies by aggregate category: <c>r => r.Category&lt;Telemetry&gt;(Retention.For(TimeSpan.FromDays(30)))</c>.
    /// Expired events are deleted in the background. Categories without a policy are kept forever. All processes that may own partitions
    /// need the same policies.
    /// </summary>
    /// <param name="builder">The book.</param>
    /// <param name="choose">Adds policies to those from earlier calls.</param>
    /// <exception cref="DaybookException">
    /// <see cref="ErrorCode.InvalidArgument"/>: a time or a number is too small, or a category has two policies. When the book is opened: a
    /// policy is for a type that is not an aggregate of the book.
    /// </exception>
    public static DaybookBuilder WithRetention(this DaybookBuilder builder, Action<RetentionPolicies> choose)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(choose);
        choose(builder.Retention ?? builder.Settings.Add(new RetentionPolicies()));
        return builder;
    }
}
