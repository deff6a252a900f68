namespace Daybook.Core.Model;

/// <summary>What looks like a mistake in a model, but cannot give a wrong result. Any other is one of the <see cref="ModelMistakes"/>.
/// </summary>
internal sealed class ModelWarnings
{
    private readonly List<string> _texts = [];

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
}
