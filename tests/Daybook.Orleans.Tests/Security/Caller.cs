using System.Security.Cryptography.X509Certificates;
using Daybook.Servers.Network;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Orleans.Tests.Security;

/// <summary>A <see cref="SiloCaller"/> for a silo or replica in this process.</summary>
internal static class Caller
{
    public static Task<bool> IsGreetedAsync(IHost replica, bool tls = false, X509Certificate2? certificate = null) =>
        SiloCaller.IsGreetedAsync(replica.Services.GetRequiredService<ILocalSiloDetails>().SiloAddress.Endpoint, tls, certificate);
}
