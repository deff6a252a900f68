namespace Daybook.Dashboard.Tests.Leaks;

internal static class Expect
{
    /// <summary>Unlike <c>Assert.Empty</c>, it shows all items in full.</summary>
    public static void None(IEnumerable<string> found)
    {
        if (found.ToList() is [_, ..] all)
            Assert.Fail(string.Join('\n', all));
    }
}
