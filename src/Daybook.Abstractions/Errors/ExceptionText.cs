namespace Daybook;

/// <summary>What people read of an exception that user code threw. Its class may be the user's too, so its members may throw.</summary>
internal static class ExceptionText
{
    private const int MostCauses = 8;

    /// <summary>Its message without <see cref="MaskedErrors">personal data</see>, or the name of its type when the message cannot be
    /// read.</summary>
    internal static string Of(Exception error) => TryRead(error, out var message) ? MaskedErrors.MaskOf(error)?.Invoke(message) ?? message
        : $"{error.GetType()} (its message cannot be read)";

    /// <summary>Like <see cref="Of"/>, with its type and its inner causes. What a message already quotes is not repeated.</summary>
    internal static string Describe(Exception error)
    {
        var mask = MaskedErrors.MaskOf(error) ?? (static text => text);
        var text = "";
        foreach (var cause in ChainOf(error).Take(MostCauses))
        {
            var message = mask(Of(cause));
            var type = TypeOf(cause) is { } name ? mask(name) : "";
            if (text.Length > 0 && text.Contains(message.TrimEnd('.'), StringComparison.Ordinal))
                text += text.Contains(type, StringComparison.Ordinal) ? "" : $" ({type})";
            else
                text += (text.Length > 0 ? " ---> " : "") + (message.Contains(type, StringComparison.Ordinal) ? "" : $"{type}: ") + message;
        }
        return text;
    }

    /// <summary>The type of the outermost exception that is not Daybook's own; null if there is none.</summary>
    internal static string? ForeignTypeOf(Exception error) =>
        ChainOf(error).Take(MostCauses).Select(TypeOf).FirstOrDefault(type => type is not null);

    /// <summary>The exception itself, or null when its message or that of a cause cannot be read: a log would fail on it.</summary>
    internal static Exception? Readable(Exception? error)
    {
        for (var cause = error; cause is not null; cause = cause.InnerException)
        {
            if (!TryRead(cause, out _))
                return null;
        }
        return error;
    }

    /// <summary>Daybook's own messages say what has failed, so their types add nothing.</summary>
    private static string? TypeOf(Exception error) => error is DaybookException or RewrittenException ? null : error.GetType().Name;

    private static IEnumerable<Exception> ChainOf(Exception error) => error switch
    {
        AggregateException several => several.InnerExceptions.SelectMany(ChainOf).Prepend(error),
        { InnerException: { } inner } => ChainOf(inner).Prepend(error),
        _ => [error],
    };

    private static bool TryRead(Exception error, out string message)
    {
        try
        {
            message = error.Message;
            return true;
        }
        catch (Exception)
        {
            message = "";
            return false;
        }
    }
}
