namespace Daybook;

/// <summary>Extension methods for confirming that you changed or removed a stored type on purpose.</summary>
public static class ShapeBuilderExtensions
{
    /// <summary>
    /// Confirms that a breaking change to a stored type, such as renaming an event's property, is intentional. Copy the arguments from the
    /// error that reported the change.
    /// </summary>
    /// <remarks>
    /// Stored values are not converted: a missing member gets its default, and an enum number gets its new meaning. Later changes are still
    /// detected.
    /// </remarks>
    /// <param name="builder">The book.</param>
    /// <param name="name">The stored name of the type, as the error message gives it.</param>
    /// <param name="shape">The id of the new shape, as the error message gives it.</param>
    public static DaybookBuilder AcceptShape(this DaybookBuilder builder, string name, string shape)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(name);
        ArgumentException.ThrowIfNullOrEmpty(shape);
        return builder.Register(model => model.Shapes.Accept(name, shape));
    }

    /// <summary>
    /// Declares that you have removed an aggregate type and no longer need its events. <see cref="BookAdmin.TruncateAsync"/>, which deletes
    /// old events, may then delete them too.
    /// </summary>
    /// <remarks>It has no effect if a state type is still registered for the category.</remarks>
    /// <param name="builder">The book.</param>
    /// <param name="category">The category, as the error message gives it.</param>
    public static DaybookBuilder RetireCategory(this DaybookBuilder builder, string category)
    {
        ArgumentNullException.ThrowIfNull(builder);
        ArgumentException.ThrowIfNullOrEmpty(category);
        return builder.Register(model => model.Shapes.Retired.Add(category));
    }
}
