using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.Processes;

namespace Daybook.Native.Tests;

/// <summary>A program with a book is published as applications are, and goes on with the book that it had before in another form.</summary>
[Soak]
public sealed class PublishedProgramTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact(typeof(MissingToolException))]
    public async Task Book_is_read_and_written_by_the_program_as_it_is_trimmed_and_compiled_ahead_of_time()
    {
        Skip.IfNot(OperatingSystem.IsLinux(), "This test compiles ahead of time with the toolchain of Linux.");
        var linker = DebianTool.Find("clang") is null ? "gcc" : "clang";
        await DebianTool.RequireAsync(linker, linker);
        var trimmed = await PublishAsync("trimmed");
        var native = await PublishAsync("aot", $"-p:CppCompilerAndLinker={linker}");

        Assert.Equal(Shown(1), await RunAsync("dotnet", typeof(ShopModel).Assembly.Location));
        Assert.Equal(Shown(2), await RunAsync(native));
        Assert.Equal(Shown(3), await RunAsync(trimmed));
        Assert.Equal(Shown(4), await RunAsync(native));
        Assert.Equal(Shown(5), await RunAsync("dotnet", typeof(ShopModel).Assembly.Location));
    }

    private static string Shown(int orders) => FormattableString.Invariant($$"""
        name pen: accepted
        name brush: rejected name-taken
        stock pens: accepted
        order {{orders - 1}}: accepted 1.50
        pick: accepted
        wishes: pen
        Item { Name = pen, Size = Small, InStock = {{10 - orders}} }
        Customer { Orders = {{orders}} }
        1.50
        Sales { Total = {{orders * 1.50m}}, Reminders = {{orders}} }

        """);

    private async Task<string> RunAsync(string program, params string[] args) =>
        (await Tool.RunAsync(program, [.. args, _folder["book"]])).Succeeded();

    /// <summary>Builds everything in a folder apart, so that no other test finds its files changed.</summary>
    private async Task<string> PublishAsync(string how, params string[] more)
    {
        string[] publish = ["publish", Path.Combine(Here(), "../Daybook.Native"), "-c", "Release", "-r",
            RuntimeInformation.RuntimeIdentifier,
            "--artifacts-path", _folder["built"], "-o", _folder[how], $"-p:Published={how}", .. more];
        (await Tool.RunAsync("dotnet", publish)).Succeeded();
        return Path.Combine(_folder[how], "Daybook.Native");
    }

    private static string Here([CallerFilePath] string path = "") => Path.GetDirectoryName(path)!;
}
