using System.Globalization;
using System.Runtime.CompilerServices;

namespace Bank.Tests.Running;

/// <summary>Gives this process the culture that the Bank's entry point sets.</summary>
internal static class InvariantCulture
{
    [ModuleInitializer]
    internal static void Use() => CultureInfo.DefaultThreadCurrentCulture = CultureInfo.InvariantCulture;
}
