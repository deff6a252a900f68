namespace Daybook.Testing.Histories;

/// <summary>What the caller knows about an operation it invoked.</summary>
public enum Completion
{
    /// <summary>The outcome is unknown. The operation may have taken effect, may do so later, or may never do so.</summary>
    Info,

    /// <summary>The operation took effect between its invocation and completion, and returned a result.</summary>
    Ok,

    /// <summary>The operation did not take effect and never will.</summary>
    Fail,
}
