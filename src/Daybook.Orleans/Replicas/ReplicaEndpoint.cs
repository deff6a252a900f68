using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Microsoft.Extensions.Configuration;
using Orleans.Configuration;

namespace Daybook.Orleans.Replicas;

/// <summary>An address of this machine.</summary>
/// <param name="Address">The address.</param>
/// <param name="HasGateway">Whether its interface has a route to other networks.</param>
internal readonly record struct LocalAddress(IPAddress Address, bool HasGateway);

/// <summary>Chooses where a replica listens. Outside a container it is open to other machines only if an address was set.</summary>
internal sealed class ReplicaEndpoint(ReplicaOptions options, IConfiguration configuration)
{
    public const string AddressSetting = "Daybook:Replicas:Address";
    public const string PortSetting = "Daybook:Replicas:Port";

    /// <summary>Lists the addresses of this machine.</summary>
    public Func<IEnumerable<LocalAddress>> Local { get; init; } = ListLocal;

    private bool IsInContainer => configuration["DOTNET_RUNNING_IN_CONTAINER"] is "true" or "1"
        || configuration["KUBERNETES_SERVICE_HOST"] is { Length: > 0 };

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>, naming the setting.</exception>
    public void Configure(EndpointOptions endpoint)
    {
        var address = GivenAddress() ?? (IsInContainer ? ContainerAddress() : null) ?? IPAddress.Loopback;
        // An address that the machine does not have is forwarded to it, as the host's address is to a container.
        var isForwarded = !IPAddress.IsLoopback(address) && !Local().Any(local => local.Address.Equals(address));
        var listening = isForwarded ? AnyOf(address) : address;
        var port = GivenPort() is > 0 and var given ? given : FreePort(listening);
        (endpoint.AdvertisedIPAddress, endpoint.SiloPort, endpoint.GatewayPort) = (address, port, 0);
        if (isForwarded)
            endpoint.SiloListeningEndpoint = new IPEndPoint(listening, port);
    }

    private IPAddress? GivenAddress()
    {
        var text = configuration[AddressSetting] is { Length: > 0 } set ? set : options.Address?.ToString();
        if (text is null)
            return null;
        return IPAddress.TryParse(text, out var address) && !address.Equals(AnyOf(address))
            ? address
            : throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{text}' is not an IP address at which other replicas can reach this one (setting {AddressSetting}).");
    }

    private int GivenPort()
    {
        var text = configuration[PortSetting] is { Length: > 0 } set ? set : options.Port.ToString(CultureInfo.InvariantCulture);
        return ushort.TryParse(text, NumberStyles.None, CultureInfo.InvariantCulture, out var port)
            ? port
            : throw new DaybookException(ErrorCode.InvalidArgument, $"'{text}' is not a port from 0 to 65535 (setting {PortSetting}).");
    }

    private IPAddress? ContainerAddress() => Local()
        .Where(local => !IPAddress.IsLoopback(local.Address) && !IsLinkLocal(local.Address))
        .OrderByDescending(local => local.HasGateway).ThenBy(local => local.Address.AddressFamily != AddressFamily.InterNetwork)
        .Select(local => local.Address).FirstOrDefault();

    private static bool IsLinkLocal(IPAddress address) => address.IsIPv6LinkLocal || address.GetAddressBytes() is [169, 254, _, _];

    private static IPAddress AnyOf(IPAddress address) =>
        address.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any;

    /// <summary>Orleans needs the number before it listens.</summary>
    private static int FreePort(IPAddress address)
    {
        using var socket = new Socket(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
        socket.Bind(new IPEndPoint(address, 0));
        return ((IPEndPoint)socket.LocalEndPoint!).Port;
    }

    private static IEnumerable<LocalAddress> ListLocal() =>
        from card in NetworkInterface.GetAllNetworkInterfaces()
        where card.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
        let properties = card.GetIPProperties()
        from unicast in properties.UnicastAddresses
        select new LocalAddress(unicast.Address, properties.GatewayAddresses.Count > 0);
}
