using System.Text.Json.Nodes;

namespace Daybook.Core.Operations;

/// <summary>Sends HTTP requests to the dashboard of a node.</summary>
internal interface INodeConnection : IDisposable
{
    /// <summary>Gets a report as UTF-8 JSON from an address relative to the dashboard.</summary>
    /// <exception cref="DaybookException">The node does not respond, or responds with an error; the message has the reason.</exception>
    Task<byte[]> GetAsync(string address, CancellationToken cancellationToken);

    /// <summary>Posts an action, as the dashboard's page does.</summary>
    /// <exception cref="DaybookException">As for <see cref="GetAsync"/>.</exception>
    Task ActAsync(string name, JsonObject body, CancellationToken cancellationToken);
}
