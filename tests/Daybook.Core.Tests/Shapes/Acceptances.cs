using System.Text.RegularExpressions;

namespace Daybook.Core.Tests.Shapes;

internal static partial class Acceptances
{
    /// <summary>Adds the calls that an error names.</summary>
    public static DaybookBuilder Accepting(this DaybookBuilder release, Exception error)
    {
        var calls = Call().Matches(error.Message);
        Assert.True(calls.Count > 0, error.Message);
        return calls.Aggregate(release, (builder, call) => builder.AcceptShape(call.Groups[1].Value, call.Groups[2].Value));
    }

    [GeneratedRegex("""AcceptShape\("([^"]+)", "(\w+)"\)""")]
    private static partial Regex Call();
}
