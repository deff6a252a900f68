namespace Daybook;

/// <content>Declares that what looks like a mistake is intended.</content>
public sealed partial class DaybookBuilder
{
    /// <summary>
    /// Declares that this book runs without a reaction or behavior. Otherwise it does not open if such a class is in an assembly whose
    /// handlers it has registered, and no code registers the class.
    /// </summary>
    public DaybookBuilder Exclude<T>()
        where T : class => Register(model => model.Unregistered.Known.Add(typeof(T)));

    /// <summary>
    /// Declares a category or event type that only raw appends use. Otherwise projections and filters cannot name it before the book has
    /// such events, if it resembles a registered name.
    /// </summary>
    /// <param name="name">The category, or the stored name of the event type.</param>
    public DaybookBuilder AddRawName(string name)
    {
        ArgumentException.ThrowIfNullOrEmpty(name);
        return Register(model => model.RawNames.Add(name));
    }
}
