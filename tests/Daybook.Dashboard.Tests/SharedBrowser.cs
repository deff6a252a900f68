namespace Daybook.Dashboard.Tests;

/// <summary>One browser for the tests of a class, started on first use.</summary>
public sealed class SharedBrowser : IAsyncLifetime
{
    private Task<Browser>? _starting;

    public Task InitializeAsync() => Task.CompletedTask;

    public async Task DisposeAsync()
    {
        if (_starting is { IsCompletedSuccessfully: true } started)
            await (await started).DisposeAsync();
    }

    /// <summary>The browser, without the pages of earlier tests.</summary>
    internal async Task<Browser> BlankAsync()
    {
        var browser = await (_starting ??= Browser.StartAsync());
        await browser.ResetAsync();
        return browser;
    }
}
