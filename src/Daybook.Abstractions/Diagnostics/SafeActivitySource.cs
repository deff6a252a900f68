using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;

#pragma warning disable RS0030 // what is banned elsewhere is wrapped here

namespace Daybook.Diagnostics;

/// <summary>An activity source whose listeners cannot fail the traced work. If one throws, that work is not traced.</summary>
[SuppressMessage("Design", "CA1001", Justification = "A source lives as long as the process.")]
internal sealed class SafeActivitySource
{
    private readonly ActivitySource? _source;

    public SafeActivitySource(string name)
    {
        try
        {
            _source = new(name);
        }
        catch (Exception)
        {
            // A listener threw when it was asked about the source.
        }
    }

    public bool HasListeners() => _source?.HasListeners() ?? false;

    /// <summary>Without a parent id, the parent is the current activity.</summary>
    public SafeActivity? StartActivity(string name, ActivityKind kind, string? parentId = null,
        IEnumerable<KeyValuePair<string, object?>>? tags = null, IEnumerable<ActivityLink>? links = null)
    {
        var previous = Activity.Current;
        try
        {
            return _source?.StartActivity(name, kind, parentId, tags, links) is { } started ? new(started, previous) : null;
        }
        catch (Exception)
        {
            SafeActivity.Restore(previous);
            return null;
        }
    }
}

/// <summary>An activity that ends even if a listener throws.</summary>
internal sealed class SafeActivity(Activity activity, Activity? previous) : IDisposable
{
    /// <summary>Takes tags and a status. Null if the activity is not sampled, and only carries its context.</summary>
    public Activity? Details => activity.IsAllDataRequested ? activity : null;

    /// <summary>Continues a stored trace, even if nobody listens to the source. Null if there is no trace.</summary>
    public static SafeActivity? Continue(SafeActivitySource source, string name, string? parentId)
    {
        var previous = Activity.Current;
        try
        {
            return parentId is null ? null : source.StartActivity(name, ActivityKind.Consumer, parentId)
                ?? new(new Activity(name).SetParentId(parentId).Start(), previous);
        }
        catch (Exception)
        {
            Restore(previous);
            return null;
        }
    }

    public void AddEvent(ActivityEvent step) => activity.AddEvent(step);

    public void Stop()
    {
        try
        {
            activity.Dispose();
        }
        catch (Exception)
        {
            Restore(previous);
        }
    }

    public void Dispose() => Stop();

    /// <summary>A listener that throws leaves its activity current.</summary>
    internal static void Restore(Activity? current)
    {
        try
        {
            Activity.Current = current;
        }
        catch (Exception)
        {
            // Handlers of CurrentChanged run after the change.
        }
    }
}
