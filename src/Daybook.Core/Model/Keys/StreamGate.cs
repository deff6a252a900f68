namespace Daybook.Core.Model;

/// <summary>Decides which streams a partition may read and write. While it restricts none, a check reads two fields. Thread-safe.</summary>
internal class StreamGate
{
    private volatile bool _restricts;
    private volatile Func<string, bool>? _isErased;

    /// <summary>Lets everything pass.</summary>
    public static StreamGate Open { get; } = new();

    /// <summary>Whether a stream counts as empty, whatever is still stored of it. That includes the outcomes of its commands.</summary>
    public bool Hides(string stream) => (_restricts && IsHidden(stream)) || _isErased?.Invoke(stream) == true;

    /// <summary>Hides streams of the engine that are being erased. It replaces the condition of an earlier call.</summary>
    public void HideAlso(Func<string, bool> isErased) => _isErased = isErased;

    /// <summary>The error for a request that needs a hidden stream.</summary>
    public virtual DaybookException HiddenError() => new(ErrorCode.InvalidArgument, "The stream cannot be used. Nothing was written.");

    /// <summary>Decides about a command that is not a retry.</summary>
    /// <returns>Why it is rejected; null if it may be decided.</returns>
    public DaybookException? Refuse(StreamId stream, CommandOptions options) => _restricts ? RefuseCommand(stream, options) : null;

    /// <summary>Sets whether the virtual members are consulted.</summary>
    protected void Restrict(bool restricts) => _restricts = restricts;

    protected virtual bool IsHidden(string stream) => false;

    protected virtual DaybookException? RefuseCommand(StreamId stream, CommandOptions options) => null;
}
