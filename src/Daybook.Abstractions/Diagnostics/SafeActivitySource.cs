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

    /// <summary>The only way to get a span, so that none ends without the exception of its work.</summary>
    /// <param name="plan">Describes the span.</param>
    /// <param name="work">Gets null if there is no span.</param>
    public async ValueTask<T> TraceAsync<T>(SpanPlan plan, Func<SafeActivity?, ValueTask<T>> work)
    {
        var span = Start(plan);
        try
        {
            return await work(span).ConfigureAwait(false);
        }
        catch (Exception e) when (e is not OperationCanceledException || !plan.Stopping.IsCancellationRequested)
        {
            span?.Fail(e);
            throw;
        }
        finally
        {
            span?.End();
        }
    }

    /// <summary>A listener that throws leaves its activity current.</summary>
    internal static void MakeCurrent(Activity? current)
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

    private SafeActivity? Start(SpanPlan plan)
    {
        if (plan.IsRoot)
            MakeCurrent(null);
        var ambient = Activity.Current;
        try
        {
            var started = plan.Parent is { } parent ? Continue(plan, parent, ambient)
                : _source?.StartActivity(plan.Name, plan.Kind, parentId: null, plan.Tags, plan.Links);
            return started is null ? null : new(started, ambient);
        }
        catch (Exception)
        {
            MakeCurrent(ambient);
            return null;
        }
    }

    /// <summary>If no listener wants the span, an activity still carries the trace and its sampling decision to what the work starts.
    /// </summary>
    private Activity Continue(SpanPlan plan, string parent, Activity? ambient)
    {
        var links = ambient is { IdFormat: ActivityIdFormat.W3C } ? plan.Links.Append(new(ambient.Context)) : plan.Links;
        var started = ActivityContext.TryParse(parent, traceState: null, isRemote: true, out var context)
            ? _source?.StartActivity(plan.Name, plan.Kind, context, plan.Tags, links)
            : _source?.StartActivity(plan.Name, plan.Kind, parent, plan.Tags, links);
        return started ?? new Activity(plan.Name) { IsAllDataRequested = false }.SetParentId(parent).Start();
    }
}

/// <summary>
/// The span of running work. A failure is recorded by its code or type, and there is no way to add its message: that may hold personal
/// data, and neither erasure nor redaction reaches a trace. The first failure counts.
/// </summary>
internal sealed class SafeActivity(Activity activity, Activity? previous)
{
    private bool IsRecording => activity is { IsAllDataRequested: true, IsStopped: false };

    public void SetTag(string name, object? value)
    {
        if (IsRecording)
            activity.SetTag(name, value);
    }

    public void AddEvent([ConstantExpected] string name)
    {
        if (IsRecording)
            activity.AddEvent(new(name));
    }

    /// <summary>Records a failure that the work returns as a value.</summary>
    public void Fail([ConstantExpected] string type) => SetError(type, description: null);

    /// <summary>Records a failure by a code that says more than the type of its exception.</summary>
    public void Fail(Enum code) => SetError(code.ToString(), code.ToString());

    public void Fail(Exception error)
    {
        var cause = error.InnerException;
        while (cause?.InnerException is { } deeper)
            cause = deeper;
        SetError(error is DaybookException known ? known.Code.ToString() : error.GetType().ToString(),
            cause is null ? null : $"Caused by {cause.GetType()}");
    }

    /// <summary>Ends the span. Work calls it only if what it does next is no part of the span.</summary>
    public void End()
    {
        try
        {
            activity.Dispose();
        }
        catch (Exception)
        {
            SafeActivitySource.MakeCurrent(previous);
        }
    }

    private void SetError(string type, string? description)
    {
        if (IsRecording && activity.GetTagItem("error.type") is null)
            activity.SetTag("error.type", type).SetStatus(ActivityStatusCode.Error, description);
    }
}
