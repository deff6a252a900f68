namespace Daybook.Cli.Tests;

internal static class TestHandlers
{
    /// <summary>Registers the handlers of all tests. Some tests have events whose states only they register.</summary>
    public static DaybookBuilder AddTestHandlers(this DaybookBuilder book) =>
        book.AddHandlersFrom<Count>().Register(model => model.IsPartial = true);
}
