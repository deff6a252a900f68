using System.Runtime.CompilerServices;

namespace Daybook.Tiers;

/// <summary>Without a region or credentials, the AWS SDK asks the machine's metadata service. Tests stay on loopback.</summary>
internal static class NoCloudMetadata
{
#pragma warning disable CA2255 // it must run before any test does; child processes inherit the variable
    [ModuleInitializer]
    internal static void Disable() => Environment.SetEnvironmentVariable("AWS_EC2_METADATA_DISABLED", "true");
#pragma warning restore CA2255
}
