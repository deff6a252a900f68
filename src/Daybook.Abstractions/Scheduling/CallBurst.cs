namespace Daybook.Scheduling;

/// <summary>
/// Keeps the calls that this thread starts together: no <see cref="CallBatcher{TRequest, TResult}"/> starts a batch for them before the
/// burst is disposed. Without it, an idle thread may send the first calls while the others are still being made. Never wait inside one.
/// </summary>
/// <example><c>using (CallBurst.Begin()) reads = [.. entries.Select(ReadAsync)];</c></example>
internal readonly ref struct CallBurst
{
    [ThreadStatic]
    private static List<Action>? s_deferred;

    private readonly bool _isOutermost;

    private CallBurst(bool isOutermost) => _isOutermost = isOutermost;

    public static CallBurst Begin()
    {
        var burst = new CallBurst(s_deferred is null);
        s_deferred ??= [];
        return burst;
    }

    /// <summary>Has an action run once, when the burst of this thread ends.</summary>
    /// <returns>False outside a burst.</returns>
    public static bool TryDefer(Action action)
    {
        if (s_deferred is not { } deferred)
            return false;
        if (!deferred.Contains(action))
            deferred.Add(action);
        return true;
    }

    public void Dispose()
    {
        if (!_isOutermost || s_deferred is not { } deferred)
            return;
        s_deferred = null;
        deferred.ForEach(static action => action());
    }
}
