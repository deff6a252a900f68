using System.Net;
using Daybook.Orleans.Replicas;
using Microsoft.Extensions.Configuration;
using Orleans.Configuration;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>Where a replica listens. The machine's addresses are made up, and nothing connects to them.</summary>
public sealed class ReplicaEndpointTests
{
    private static readonly LocalAddress[] s_local =
    [
        new(IPAddress.Loopback, false), new(IPAddress.Parse("169.254.10.2"), true), new(IPAddress.Parse("192.0.2.1"), false),
        new(IPAddress.Parse("2001:db8::5"), true), new(IPAddress.Parse("192.0.2.5"), true),
    ];

    [Fact]
    public void Default_is_a_free_port_on_loopback_without_a_gateway()
    {
        var endpoint = Configure(new ReplicaOptions());

        Assert.Equal((IPAddress.Loopback, 0), (endpoint.AdvertisedIPAddress, endpoint.GatewayPort));
        Assert.InRange(endpoint.SiloPort, 1024, ushort.MaxValue);
    }

    [Theory]
    [InlineData("DOTNET_RUNNING_IN_CONTAINER", "true")]
    [InlineData("KUBERNETES_SERVICE_HOST", "cluster")]
    public void Container_uses_its_routed_address(string key, string value) =>
        Assert.Equal(IPAddress.Parse("192.0.2.5"), Configure(new ReplicaOptions { Port = 11111 }, (key, value)).AdvertisedIPAddress);

    [Fact]
    public void Settings_override_options_and_a_forwarded_address_listens_everywhere()
    {
        var endpoint = Configure(new ReplicaOptions { Address = IPAddress.Loopback, Port = 1 },
            (ReplicaEndpoint.AddressSetting, "198.51.100.7"), (ReplicaEndpoint.PortSetting, "11111"));

        Assert.Equal((IPAddress.Parse("198.51.100.7"), 11111), (endpoint.AdvertisedIPAddress, endpoint.SiloPort));
        Assert.Equal(new IPEndPoint(IPAddress.Any, 11111), endpoint.SiloListeningEndpoint);
    }

    [Theory]
    [InlineData(ReplicaEndpoint.AddressSetting, "shop")]
    [InlineData(ReplicaEndpoint.AddressSetting, "0.0.0.0")]
    [InlineData(ReplicaEndpoint.PortSetting, "65536")]
    [InlineData(ReplicaEndpoint.PortSetting, "-1")]
    public void Bad_setting_is_named(string key, string value) => Assert.Contains(
        key, Assert.Throws<DaybookException>(() => Configure(new ReplicaOptions(), (key, value))).Message, StringComparison.Ordinal);

    private static EndpointOptions Configure(ReplicaOptions options, params (string Key, string? Value)[] settings)
    {
        var endpoint = new EndpointOptions();
        var configuration = new ConfigurationBuilder().AddInMemoryCollection(settings.ToDictionary()).Build();
        new ReplicaEndpoint(options, configuration) { Local = () => s_local }.Configure(endpoint);
        return endpoint;
    }
}
