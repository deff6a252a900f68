namespace Daybook.Servers.Histories;

/// <summary>
/// The outcome of a call that a test records for a consistency check: it succeeded with a value, it failed, or its outcome is unknown.
/// </summary>
/// <typeparam name="TReturn">The answer.</typeparam>
/// <param name="Completion">Whether the operation succeeded, failed or has an unknown outcome, as seen by its caller. The default value is
/// an unknown outcome.</param>
/// <param name="Return">The value that the operation returned. It is meaningful only if the operation succeeded.</param>
public readonly record struct Observed<TReturn>(Completion Completion, TReturn? Return = default);

/// <summary>Creates the outcome of a call (succeeded, failed or unknown), for recording in a test history.</summary>
public static class Observed
{
    /// <summary>Reports that the operation took effect and returned a result.</summary>
    public static Observed<TReturn> Ok<TReturn>(TReturn answer) => new(Completion.Ok, answer);

    /// <summary>Reports that the operation did not take effect and never will.</summary>
    public static Observed<TReturn> Fail<TReturn>() => new(Completion.Fail);

    /// <summary>Creates the outcome of a call that may or may not have taken effect, such as one that timed out.</summary>
    public static Observed<TReturn> Info<TReturn>() => new(Completion.Info);
}
