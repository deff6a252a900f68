using System.Runtime.ExceptionServices;

namespace Daybook;

/// <summary>Collects the errors of independent checks, so that one start reports them all.</summary>
internal sealed class Refusals
{
    private readonly List<DaybookException> _all = [];

    /// <param name="refusal">Null is ignored.</param>
    public void Add(DaybookException? refusal)
    {
        if (refusal is not null)
            _all.Add(refusal);
    }

    /// <summary>Awaits a check, and keeps its <see cref="ErrorCode.InvalidArgument"/>. Any other failure is thrown.</summary>
    /// <returns>Whether the check has passed.</returns>
    public async ValueTask<bool> CollectAsync(ValueTask check)
    {
        try
        {
            await check.ConfigureAwait(false);
            return true;
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            _all.Add(e);
            return false;
        }
    }

    /// <exception cref="DaybookException">The only refusal, or <see cref="ErrorCode.InvalidArgument"/> with a list.</exception>
    public void ThrowIfAny()
    {
        if (_all is [var only])
            ExceptionDispatchInfo.Throw(only);
        if (_all.Count == 0)
            return;
        var items = _all.Select(each => $"{Environment.NewLine}- {each.Message.ReplaceLineEndings(Environment.NewLine + "  ")}");
        throw new DaybookException(ErrorCode.InvalidArgument, $"The application fails {_all.Count} checks:{string.Concat(items)}");
    }
}
