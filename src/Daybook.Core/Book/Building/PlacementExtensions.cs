namespace Daybook;

/// <summary>Extension methods that configure which event streams are stored in the same partition.</summary>
public static class PlacementExtensions
{
    /// <summary>Sets the rule that keeps related streams, such as one tenant's, in the same partition.</summary>
    /// <remarks>
    /// A new book records the rule, and a process with another rule cannot open it. To change the rule of an existing book, repartition it.
    /// </remarks>
    /// <param name="builder">The builder.</param>
    /// <param name="rule">Which streams form a group, such as <see cref="PlacementRule.ByTenant"/>.</param>
    /// <param name="allowUnmatched">Only for the target of a repartitioning, which fails if the rule adds a category, tenant or separator
    /// that no stream has. Pass true if such streams are still to come.</param>
    public static DaybookBuilder UsePlacement(this DaybookBuilder builder, PlacementRule rule, bool allowUnmatched = false)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentNullException.ThrowIfNull(rule);
        return builder.Configure(options => (options.Placement, options.AllowsUnmatchedPlacement) = (rule, allowUnmatched));
    }
}
