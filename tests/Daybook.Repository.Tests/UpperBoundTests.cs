using System.Xml.Linq;

namespace Daybook.Repository.Tests;

/// <summary>A package allows only the tested major versions of a library whose undocumented behavior it relies on.</summary>
public sealed class UpperBoundTests
{
    /// <summary>The start of each library's package names, and the tests that pin the behavior. Run them before raising a bound.</summary>
    public static TheoryData<string, string[]> Libraries => new()
    {
        { "Npgsql", ["NpgsqlVersionTests", "SpareConnectionTests"] },
        { "Microsoft.Orleans.", ["OrleansBehaviorTests", "RefusedStateTests", "LedgerGrainTests", "MixedClusterTests"] },
        { "Microsoft.EntityFrameworkCore.", ["OutboxRetryTests"] },
        { "Marten", ["MartenImportTests", "MartenProjectionTests"] },
        { "MediatR", ["MediatRTests"] },
        { "Confluent.Kafka", ["KafkaFaultTests", "ClientErrorTests"] },
        { "DotPulsar", ["PulsarFaultTests", "ClientErrorTests"] },
        { "NATS.Net", ["NatsErrorTests"] },
    };

    [Theory, MemberData(nameof(Libraries))]
    public void Library_has_an_upper_bound_and_tests(string library, string[] tests)
    {
        var versions = from package in XDocument.Parse(Repository.Read("Directory.Packages.props")).Descendants("PackageVersion")
                       let name = package.Attribute("Include")?.Value
                       where name?.StartsWith(library, StringComparison.Ordinal) == true && IsShipped(name)
                       select package.Attribute("Version")!.Value;

        Assert.NotEmpty(versions);
        Assert.All(versions, version => Assert.Matches(@"^\[[0-9.]+, ?[0-9.]+\)$", version));
        Assert.Empty(tests.Except(Repository.Files("tests", ".cs").Select(Path.GetFileNameWithoutExtension)));
    }

    private static bool IsShipped(string package) =>
        Repository.Files("src", ".csproj").Any(project => Repository.Read(project).Contains($"\"{package}\" />", StringComparison.Ordinal));
}
