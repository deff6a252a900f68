namespace Daybook;

/// <summary>
/// The base class of Daybook's exceptions. Expected command results (rejected, conflict, in doubt) are returned as an <see cref="Outcome"/>
/// instead.
/// </summary>
public class DaybookException : Exception
{
    /// <summary>Creates an exception with an error code, a message and an optional inner exception.</summary>
    public DaybookException(ErrorCode code, string message, Exception? inner = null)
        : base(message, ExceptionText.Readable(inner)) => Code = code;

    /// <summary>The code that identifies the kind of error.</summary>
    public ErrorCode Code { get; }

    /// <summary>Whether the same call may succeed later without intervention. Use it to decide whether to retry.</summary>
    public bool IsTransient => Code is ErrorCode.Overloaded or ErrorCode.NotOwner or ErrorCode.VersionMismatch or ErrorCode.Unavailable
        or ErrorCode.AlreadyInUse;

    /// <summary>Returns the standard exception text with the error code after the type name, so that logs include the code.</summary>
    public override string ToString()
    {
        var (type, text) = (GetType().ToString(), base.ToString());
        return text.StartsWith(type, StringComparison.Ordinal) ? text.Insert(type.Length, $" ({Code})") : text;
    }
}

/// <summary>The exception thrown when a write may or may not have taken effect.</summary>
/// <remarks>
/// Reread the authoritative state before acting on it. The command API returns <see cref="Outcome.InDoubt"/> instead.
/// </remarks>
public sealed class InDoubtException(ErrorCode code, string message, Exception? inner = null) : DaybookException(code, message, inner);
