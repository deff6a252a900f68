using System.Runtime.ExceptionServices;

namespace Daybook.Core.Model;

/// <summary>Collects the mistakes that keep a book from opening, so that one error lists them all.</summary>
internal sealed class ModelMistakes
{
    private readonly List<DaybookException> _all = [];

    public bool Any => _all.Count > 0;

    /// <param name="text">The cause and the remedy.</param>
    public void Add(string text) => Add(new DaybookException(ErrorCode.InvalidArgument, text));

    public void AddRange(IEnumerable<string> texts)
    {
        foreach (var text in texts)
            Add(text);
    }

    /// <summary>Runs a step, and adds the mistake that it throws.</summary>
    public void Collect(Action step)
    {
        try
        {
            step();
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            Add(e);
        }
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, with a line for each mistake.</exception>
    public void ThrowIfAny()
    {
        if (_all is [var only])
            ExceptionDispatchInfo.Throw(only);
        if (_all.Count > 1)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The model has {_all.Count} mistakes:{string.Concat(_all.Select(each => $"{Environment.NewLine}- {each.Message}"))}");
    }

    private void Add(DaybookException mistake)
    {
        if (!_all.Exists(other => other.Message == mistake.Message))
            _all.Add(mistake);
    }
}
