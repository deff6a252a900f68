namespace Daybook.Testing.Histories.Text;

/// <summary>Formats and parses the requests and responses of one kind of object in a history file.</summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public interface IHistoryFormat<TCall, TReturn>
{
    /// <summary>Returns the call's function name without a colon, such as <c>read</c>.</summary>
    string FunctionOf(TCall call);

    /// <summary>Formats the value of an invocation, on one line and without tabs.</summary>
    string WriteCall(TCall call);

    /// <summary>Formats the value of a completion, on one line and without tabs.</summary>
    string WriteReturn(TCall call, TReturn answer);

    /// <summary>Parses a request from the text that <see cref="FunctionOf"/> and <see cref="WriteCall"/> produce.</summary>
    /// <exception cref="FormatException">It is not such a value.</exception>
    TCall ReadCall(string function, string value);

    /// <summary>Parses a result from the text that <see cref="WriteReturn"/> produces.</summary>
    /// <exception cref="FormatException">It is not such a value.</exception>
    TReturn ReadReturn(TCall call, string value);
}
