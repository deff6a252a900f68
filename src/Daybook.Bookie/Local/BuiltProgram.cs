namespace Daybook.Bookie.Local;

/// <summary>Starts .NET programs that were built with this one.</summary>
internal static class BuiltProgram
{
    // `dotnet run` names the program that it was started with.
    private static readonly string s_dotnet = Environment.GetEnvironmentVariable("DOTNET_HOST_PATH") ?? "dotnet";

    public static Task<ChildProcess> StartAsync(string assembly, IEnumerable<string> args, Action<string> onLine) =>
        ChildProcess.StartAsync(s_dotnet, ["exec", Path.Combine(AppContext.BaseDirectory, $"{assembly}.dll"), .. args], onLine);
}
