namespace Daybook.Testing.Histories.Text;

/// <summary>Formats and parses the requests and responses of one kind of object in a history file.</summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public interface IHistoryFormat<TCall, TReturn>
{
    /// <summary>
    /// Returns the operation name to write to a history file for a request, such as <c>read</c>. Omit the leading colon that the file
    /// format adds.
    /// </summary>
    string FunctionOf(TCall call);

    /// <summary>Formats a request's arguments for a history file, on one line and without tabs.</summary>
    string WriteCall(TCall call);

    /// <summary>Formats a successful call's result for a history file, on one line and without tabs.</summary>
    string WriteReturn(TCall call, TReturn answer);

    /// <summary>Parses a request from the text that <see cref="FunctionOf"/> and <see cref="WriteCall"/> produce.</summary>
    /// <exception cref="FormatException">It is not such a value.</exception>
    TCall ReadCall(string function, string value);

    /// <summary>Parses a result from the text that <see cref="WriteReturn"/> produces.</summary>
    /// <exception cref="FormatException">It is not such a value.</exception>
    TReturn ReadReturn(TCall call, string value);
}
