namespace Daybook.Servers.Histories.Text;

/// <summary>
/// Converts the requests and responses recorded in a concurrency test to and from text, so that they can be saved in a file.
/// </summary>
/// <typeparam name="TCall">The request type.</typeparam>
/// <typeparam name="TReturn">The response type.</typeparam>
public interface IHistoryFormat<TCall, TReturn>
{
    /// <summary>Returns a request's operation name, such as <c>read</c>, for saving in a text file of recorded test calls.</summary>
    /// <remarks>Omit the leading colon, which the file format adds.</remarks>
    string FunctionOf(TCall call);

    /// <summary>Formats a request's arguments for a text file of recorded test calls. The text must be one line without tabs.</summary>
    string WriteCall(TCall call);

    /// <summary>
    /// Formats a successful call's result for a text file of recorded test calls. The text must be one line without tabs.
    /// </summary>
    string WriteReturn(TCall call, TReturn answer);

    /// <summary>Parses a request from its operation name and argument text, as saved in a file of recorded test calls.</summary>
    /// <exception cref="FormatException">It is not such a value.</exception>
    TCall ReadCall(string function, string value);

    /// <summary>
    /// Parses a call's result from its text in a file of recorded test calls. It is the inverse of <see cref="WriteReturn"/>.
    /// </summary>
    /// <exception cref="FormatException">It is not such a value.</exception>
    TReturn ReadReturn(TCall call, string value);
}
