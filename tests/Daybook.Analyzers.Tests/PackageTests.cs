using System.IO.Compression;
using System.Xml.Linq;
using Daybook.Servers.Packages;
using Daybook.Servers.Processes;

namespace Daybook.Analyzers.Tests;

[Integration]
public sealed class PackageTests
{
    private static readonly string s_version = typeof(Book).Assembly.GetName().Version!.ToString(3);

    [Fact, Soak]
    public async Task Application_that_refers_to_Daybook_has_the_analyzers_and_the_generator_and_its_lock_file_is_compared()
    {
        using var folder = await PackageFolder.WithAsync("Daybook", "Daybook.Abstractions", "Daybook.Core", "Daybook.Embedded",
            "Daybook.Hosting");
        AssertExactDependencies(folder["feed"]);
        Directory.CreateDirectory(folder["Acme"]);
        await File.WriteAllTextAsync(folder["Acme/Acme.csproj"], $"""
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup>
                <TargetFramework>net10.0</TargetFramework>
              </PropertyGroup>
              <ItemGroup>
                <PackageReference Include="Daybook" Version="{s_version}" />
              </ItemGroup>
            </Project>
            """);
        await File.WriteAllTextAsync(folder["Acme/daybook.events.lock"], "bank.opened.v1 { at: DateTimeOffset }");
        await File.WriteAllTextAsync(folder["Acme/Code.cs"], Code.Accounts + """
            public static class Handlers
            {
                public static Decision Handle(Open c, Account? account) => Decision.Emit(new Opened(Guid.NewGuid(), c.At));
            }
            [BookModel] public sealed partial class Model : System.Text.Json.Serialization.JsonSerializerContext;
            public static class Program
            {
                public static void Main() => new DaybookBuilder().AddModel<Model>();
            }
            """);

        var built = await Tool.RunAsync("dotnet", ["build", folder["Acme"], .. PackageFolder.OneNode]);

        Assert.Contains("warning DAYBOOK002", built.Output, StringComparison.Ordinal);
        Assert.Contains("error DAYBOOK008", built.Output, StringComparison.Ordinal);
        Assert.Contains("error DAYBOOK011", built.Output, StringComparison.Ordinal);
        Assert.DoesNotContain("error CS0311", built.Output, StringComparison.Ordinal); // the generator has made it a model
        await AssertNewRulesStayWarningsAsync(folder);
    }

    private static async Task AssertNewRulesStayWarningsAsync(PackageFolder folder)
    {
        File.Delete(folder["Acme/daybook.events.lock"]);
        await File.WriteAllTextAsync(folder["Acme/Code.cs"], $$"""
            #nullable enable
            using System.Threading.Tasks;
            using Daybook.Projections;
            {{Code.Accounts}}
            public sealed record Address([Unique] string Street);
            public sealed record Branch(Address Address) { public static Branch Create(Opened e) => new(new Address("a")); }
            public sealed record Pay(string From, string To);
            [Projection("rows", Order = ProjectionOrder.ByPartition)] public sealed class Rows : IDocumentProjection<string>
            {
                public IEnumerable<string> KeysOf(ProjectedEvent e) => [];
                public string? Apply(string key, string? row, ProjectedEvent e) => row;
            }
            public static class Handlers
            {
                public static Decision Handle(Open c, Account? account) => Decision.Emit(new Opened(Guid.NewGuid(), c.At));
                public static Decision Handle(Pay c, Account from, Account to) => Decision.Nothing;
                public static async Task RunAsync(IDaybook book, IProjections all, Pay pay, CommandId id)
                {
                    if (await book.SendAsync(pay, id) is Outcome.Accepted accepted)
                        await all.WaitForAsync("rows", accepted.Position);
                }
            }
            """);

        var built = await Tool.RunAsync(
            "dotnet", ["build", folder["Acme"], "--no-restore", "-p:TreatWarningsAsErrors=true", .. PackageFolder.OneNode]);

        Assert.Contains("error DAYBOOK002", built.Output, StringComparison.Ordinal);
        Assert.Contains("warning DAYBOOK014", built.Output, StringComparison.Ordinal);
        Assert.Contains("warning DAYBOOK015", built.Output, StringComparison.Ordinal);
    }

    /// <summary>Packages use each other's internal members, so a user must not be able to mix their versions.</summary>
    private static void AssertExactDependencies(string feed)
    {
        var dependencies = Directory.GetFiles(feed, "*.nupkg").SelectMany(DependenciesOf)
            .ToLookup(dependency => dependency.Id.StartsWith("Daybook", StringComparison.Ordinal), dependency => dependency.Version);

        Assert.Equal([$"[{s_version}]"], dependencies[true].Distinct());
        Assert.DoesNotContain(dependencies[false], version => version.StartsWith('['));
    }

    private static List<(string Id, string Version)> DependenciesOf(string package)
    {
        using var zip = ZipFile.OpenRead(package);
        using var nuspec = zip.Entries.Single(entry => entry.Name.EndsWith(".nuspec", StringComparison.Ordinal)).Open();
        return
        [
            .. XDocument.Load(nuspec).Descendants().Where(element => element.Name.LocalName == "dependency")
                .Select(element => (element.Attribute("id")!.Value, element.Attribute("version")!.Value)),
        ];
    }
}
