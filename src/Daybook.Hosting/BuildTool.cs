using System.Reflection;

namespace Daybook.Hosting;

/// <summary>Recognizes the tool that generates OpenAPI documents at build time, in the way that ASP.NET Core documents. The tool starts the
/// whole host with the application's settings, which may name a production book.</summary>
internal static class BuildTool
{
    public static bool IsRunning { get; } = Assembly.GetEntryAssembly()?.GetName().Name == "GetDocument.Insider";
}
