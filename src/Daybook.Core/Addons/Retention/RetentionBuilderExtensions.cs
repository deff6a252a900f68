namespace Daybook;

/// <summary>Has the events of a book expire.</summary>
public static class RetentionBuilderExtensions
{
    /// <summary>
    /// Has events expire by the category of their aggregates:
    /// <c>r => r.Category&lt;Telemetry&gt;(Retention.For(TimeSpan.FromDays(30)))</c>. Expired events are deleted in the background. What
    /// has no policy is kept for ever. All processes that may own partitions need the same policies.
    /// </summary>
    /// <param name="builder">The book.</param>
    /// <param name="choose">Chooses the policies; those of earlier calls stay.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a time or a number is too small, or a category has two
    /// policies. When the book is opened: a policy is for something that is no aggregate of the book.</exception>
    public static DaybookBuilder WithRetention(this DaybookBuilder builder, Action<RetentionPolicies> choose)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(choose);
        choose(builder.Retention ?? builder.Settings.Add(new RetentionPolicies()));
        return builder;
    }
}
