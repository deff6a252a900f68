using Daybook.Servers.Processes;

namespace Daybook.Hosting.Tests.Templates;

/// <summary>One running replica of a <see cref="PublishedImage"/>.</summary>
internal sealed class Pod : IAsyncDisposable
{
    private readonly FreePorts _ports = new();
    private readonly PublishedImage _image;
    private volatile bool _isKilled;

    public Pod(PublishedImage image, string connectionString, params string[] settings)
    {
        var address = new Uri($"http://127.0.0.1:{_ports.Take()}");
        _image = image;
        Client = new ApiClient(address);
        SiloPort = _ports.Take();
        Process = image.Run(
        [
            $"ASPNETCORE_URLS={address}", $"{image.ConnectionVariable}={connectionString}", $"{image.AddressVariable}=127.0.0.1",
            $"{image.PortVariable}={SiloPort}", "Logging__LogLevel__Default=Warning", .. settings,
        ]);
    }

    public ApiClient Client { get; }

    /// <summary>Where the other replicas reach it.</summary>
    public int SiloPort { get; }

    public ServerProcess Process { get; }

    public bool IsKilled => _isKilled;

    /// <summary>Waits until a probe of the manifest succeeds.</summary>
    public Task PassesAsync(string probe, TimeSpan? atMost = null) => Wait.UntilAsync(async () =>
    {
        if (Process.HasExited)
            Assert.Fail($"The replica has exited:\n{Process.OutputTail}");
        try
        {
            using var response = await Client.Http.GetAsync(_image.PathOf(probe));
            return response.IsSuccessStatusCode;
        }
        catch (HttpRequestException)
        {
            return false;
        }
    }, $"the {probe} probe succeeded", atMost);

    public Task KillAsync()
    {
        _isKilled = true;
        return Process.KillAsync();
    }

    public async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        Client.Dispose();
        _ports.Dispose();
    }
}
