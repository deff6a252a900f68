using System.Reflection;
using System.Runtime.InteropServices;
using Daybook.Servers;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Native.Tests.Builds;

/// <summary>Builds the application in several ways, against the assemblies that this test already has.</summary>
internal sealed class ApplicationBuilds(TemporaryFolder folder)
{
    private static readonly string s_bin = AppContext.BaseDirectory;

    private static readonly string s_runtime = RuntimeInformation.RuntimeIdentifier;

    public static IReadOnlyList<string> Names { get; } = ["debug", "coverlet", "release", "single", "ready", "trimmed"];

    public async Task BuildAsync()
    {
        Array.ForEach(["Shop", "Copier", "Bell", "plugins/bell"], name => Directory.CreateDirectory(folder[name]));
        WriteApplication();
        await PublishAsync("debug", "Debug");
        await InstrumentAsync();
        await PublishAsync("release", "Release");
        await PublishAsync("ready", "Release", "-p:PublishReadyToRun=true");
        await PublishAsync("single", "Release", "--self-contained", "-p:PublishSingleFile=true");
        await PublishAsync("trimmed", "Release", "--self-contained", "-p:PublishTrimmed=true");
        await BuildPluginAsync();
    }

    public Task<ToolRun> RunAsync(string build, params string[] args) => build is "single" or "trimmed"
        ? Tool.RunAsync(folder[$"{build}/Shop"], args)
        : Tool.RunAsync("dotnet", [folder[$"{build}/Shop.dll"], .. args]);

    private static async Task DotnetAsync(params string[] args) =>
        (await Tool.RunAsync("dotnet", [.. args, .. PackageFolder.OneNode])).Succeeded();

    private Task PublishAsync(string name, string configuration, params string[] options) =>
        DotnetAsync(["publish", folder["Shop"], "-c", configuration, "-r", s_runtime, "-o", folder[name], .. options]);

    private void WriteApplication()
    {
        var configuration = typeof(ApplicationBuilds).Assembly.GetCustomAttribute<AssemblyConfigurationAttribute>()!.Configuration;
        string[] libraries = ["Daybook.Abstractions", "Daybook.Core", "Daybook.Embedded", "Daybook.Plugins", "Daybook.Postgres", "Npgsql",
            "Microsoft.Extensions.*", "Microsoft.Data.*", "SQLitePCLRaw.*", "System.*"];
        WriteProject("Shop", "Exe", $"""
            <Compile Include="{Checkout.PathOf("tests", "Daybook.Native.Tests", "Builds", "Application")}/*.cs" />
            <Compile Include="{Checkout.PathOf("tests", "Daybook.Servers", "LogLines.cs")}" />
            <Analyzer Include="{Checkout.PathOf("src", "Daybook.Analyzers", "bin", configuration)}/*/Daybook.Analyzers.dll" />
            <Reference Include="{string.Join(';', libraries.Select(name => $"{s_bin}{name}.dll"))}" />
            <PublishReadyToRunExclude Include="@(Reference->'%(Filename)%(Extension)')" />
            <Content Include="{s_bin}runtimes/{s_runtime}/native/*" Link="%(Filename)%(Extension)" CopyToPublishDirectory="Always" />
            """);
    }

    /// <summary>Coverlet instruments an assembly only while tests run, so a test puts it into a copy of the Debug build.</summary>
    private Task InstrumentAsync()
    {
        var copy = folder["coverlet"];
        TemporaryFolder.Copy(folder["debug"], copy);
        var packages = File.ReadLines(Checkout.PathOf("src", "Daybook.Templates", "templates", "daybook-tests", "App.1.csproj"))
            .Where(line => line.Contains("<PackageRef", StringComparison.Ordinal) && !line.Contains("Daybook", StringComparison.Ordinal));
        WriteProject("Copier", "Library", $"""<Reference Include="../debug/Shop.dll" />{string.Concat(packages)}""");
        folder.Write("Copier/Copier.cs", $$"""
            public class Copier { [Xunit.Fact] public void Copy() => File.Copy("Shop.dll", @"{{copy}}/Shop.dll", overwrite: true); }
            """);
        return DotnetAsync("test", folder["Copier"], "--collect:XPlat Code Coverage;Include=[Shop]*");
    }

    private Task BuildPluginAsync()
    {
        WriteProject("Bell", "Library", $"""<Reference Include="{s_bin}Daybook.Abstractions.dll" Private="false" />""");
        folder.Write("Bell/Bell.cs", """
            using Daybook; using Daybook.Plugins;
            public sealed record Ring(string Bell);
            [EventType("rung.v1")] public sealed record Rung(int Times);
            public sealed record Bell(int Times) { public static Bell Create(Rung e) => new(e.Times); }
            public static class Handlers { public static Decision Handle(Ring c, Bell? bell) => Decision.Emit(new Rung(c.Bell.Count())); }
            public sealed class Entry : IPlugin { public void Register(IPluginBuilder book) => book.AddHandlersFrom<Entry>(); }
            """);
        folder.Write("plugins/bell/plugin.json",
            """{ "name": "bell", "version": "1", "daybook": "0.4", "assembly": "Bell.dll", "entryType": "Entry" }""");
        return DotnetAsync("build", folder["Bell"], "-o", folder["plugins/bell"]);
    }

    private void WriteProject(string name, string output, string items) => folder.Write($"{name}/{name}.csproj", $"""
        <Project Sdk="Microsoft.NET.Sdk">
          <PropertyGroup>
            <TargetFramework>net10.0</TargetFramework>
            <OutputType>{output}</OutputType>
            <Nullable>enable</Nullable>
            <ImplicitUsings>enable</ImplicitUsings>
            <InvariantGlobalization>true</InvariantGlobalization>
            <RunAnalyzers>false</RunAnalyzers>
            <NuGetAudit>false</NuGetAudit>
            <TieredPGO>false</TieredPGO>
          </PropertyGroup>
          <ItemGroup>{items}</ItemGroup>
        </Project>
        """);
}
