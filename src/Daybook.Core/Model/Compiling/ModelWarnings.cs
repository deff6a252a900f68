namespace Daybook.Core.Model;

/// <summary>What looks like a mistake in a model, but loses no data and so does not keep the book from opening.</summary>
internal sealed class ModelWarnings
{
    private readonly List<string> _texts = [];
    private readonly Dictionary<Type, string> _leftOut = [];

    /// <summary>The warnings, each a sentence or two with the remedy.</summary>
    public IReadOnlyList<string> Texts => _texts;

    /// <summary>Receives what is found only while the book runs; null until it does.</summary>
    public Action<string>? Later { get; set; }

    public void ReportLater(string text) => Later?.Invoke(text);

    public void Add(string text)
    {
        if (!_texts.Contains(text))
            _texts.Add(text);
    }

    /// <summary>Notes a method that looks like the handler of a command type, and cannot be used.</summary>
    public void LeaveOut(Type command, string why) => _leftOut.TryAdd(command, why);

    /// <summary>Why the method that looks like the handler of a command type was left out; null when there is none.</summary>
    public string? WhyLeftOut(Type command) => _leftOut.GetValueOrDefault(command);

    /// <summary>Warns of the methods that were left out. One whose command has a handler is a helper of that handler.</summary>
    public void AddLeftOut(Func<Type, bool> hasHandler)
    {
        foreach (var (_, why) in _leftOut.Where(left => !hasHandler(left.Key)))
            Add(why);
    }
}
