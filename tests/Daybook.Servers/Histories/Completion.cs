namespace Daybook.Servers.Histories;

/// <summary>How an operation ended, as far as its caller knows: it succeeded, it failed, or the outcome is unknown.</summary>
public enum Completion
{
    /// <summary>The outcome is unknown. The operation may have taken effect, may do so later, or may never do so.</summary>
    Info,

    /// <summary>The operation took effect between its invocation and completion, and returned a result.</summary>
    Ok,

    /// <summary>The operation did not take effect and never will.</summary>
    Fail,
}
