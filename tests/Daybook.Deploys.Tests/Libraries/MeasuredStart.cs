using System.Runtime.Loader;
using Daybook.Embedded;

namespace Daybook.Deploys.Tests.Libraries;

/// <summary>This assembly as a program. It opens two books of a <see cref="Counting"/>, and prints the bytes that each allocated.</summary>
internal static class MeasuredStart
{
    public static async Task Main(string[] args)
    {
        var application = AssemblyLoadContext.Default.LoadFromAssemblyPath(args[0]);
        for (var i = 0; i < 2; i++)
        {
            using var folder = new TemporaryFolder();
            var before = GC.GetTotalAllocatedBytes(precise: true);
            await using var book = await Counting.BuilderOf(application).UseEmbedded(folder.Path).OpenAsync();
            Console.WriteLine(GC.GetTotalAllocatedBytes(precise: true) - before);
        }
    }
}
