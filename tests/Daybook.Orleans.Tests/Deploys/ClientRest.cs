using System.Diagnostics;

namespace Daybook.Orleans.Tests.Deploys;

/// <summary>Pauses a client in proportion to its last request. At a fixed rate, clients and probes saturate a slow machine, and a new
/// version never catches up with the events.</summary>
internal sealed class ClientRest
{
    private readonly Stopwatch _request = Stopwatch.StartNew();

    public async Task AfterRequestAsync()
    {
        await Task.Delay((int)Math.Clamp(3 * _request.ElapsedMilliseconds, 30, 500));
        _request.Restart();
    }
}
