using System.Text.RegularExpressions;
using Microsoft.CodeAnalysis;
using Microsoft.CodeAnalysis.CSharp;
using Microsoft.CodeAnalysis.CSharp.Syntax;

namespace Daybook.Repository.Tests.Examples;

/// <summary>
/// A page's program, changed so that it ends and stays on this machine. Its servers become constants of a class <c>Local</c>, which
/// <see cref="ExampleServers"/> writes. Its hosts, under-stores and the books that it only configures go to <see cref="ExampleEnding"/>.
/// </summary>
internal sealed partial record ExampleProgram(string Code)
{
    private const string Ending = $"global::Daybook.Repository.Tests.Examples.{nameof(ExampleEnding)}";

    private static readonly (string Pattern, string Instead)[] s_changes =
    [
        (@"""Host=[^""]*""", "Local.Postgres"),
        (@"""nats://[^""]*""", "Local.Nats"),
        (@"""pulsar://[^""]*""", "Local.Pulsar"),
        (@"""[\w.:,]+:2[12]81""", "Local.ZooKeeper"),
        (@"""[\w.:,]+:9092""", "Local.Kafka"),
        (@"Under\.(S3\(|AzureBlobs\(account, )""attic""\)", $"{Ending}.WriteLater($0)"),
        (@"(?<=UseOrleans\(\w+ => )\w+(?=\s*\.UseDaybookClustering)", $"{Ending}.OnLoopback($0, Local.SiloPort, Local.GatewayPort)"),
        (@"UseLocalhostClustering\(\)", "UseLocalhostClustering(Local.SiloPort, Local.GatewayPort)"),
        (@"""/(mnt|etc)/", @"""$1/"),
        (@"(WebApplication\.CreateBuilder|Host\.CreateApplicationBuilder)\(\w*\)", $"{Ending}.StartLater($0)"),
        (@"(\w+)\.Build\(\)", $"{Ending}.Build($1)"),
        (@"app\.Run\(\);|await app\.RunAsync\(\);", ""),
        (@"(?m)(?<=^ *(var \w+ = )?)new DaybookBuilder\(\)(?=[^;]*\.Use(Embedded|Memory|Postgres|BookKeeper)\()",
            $"{Ending}.OpenLater($0)"),
        (@"(?m)(?<=^ *(var \w+ = )?)new DaybookBuilder\(\)", $"{Ending}.OpenLater($0.UseMemory())"),
    ];

    /// <summary>The addresses that are left, and the calls that find one by themselves. A program with any must not be started.</summary>
    internal IEnumerable<string> Addresses => CSharpSyntaxTree.ParseText(Code).GetRoot().DescendantTokens()
        .Where(token => token.Value is string text && !token.IsKind(SyntaxKind.Utf8StringLiteralToken) && Address().IsMatch(text))
        .Select(token => token.ValueText).Where(text => text != "http://127.0.0.1:0")
        .Concat(Connection().Matches(Code).Select(call => call.Value));

    internal static ExampleProgram Of(IEnumerable<string> blocks)
    {
        var program = PageCode.Program(
            blocks.Select(block => s_changes.Aggregate(block, (code, change) => Regex.Replace(code, change.Pattern, change.Instead))));
        var types = program.Members.OfType<BaseTypeDeclarationSyntax>().DistinctBy(type => type.Identifier.Text);
        // Registering the page's types checks its events, states and handlers, even if it has no statements. AddMediatR does that itself.
        var check = program.ToString().Contains("AddMediatR", StringComparison.Ordinal) ? ""
            : $"{Ending}.CheckLater(new global::Daybook.DaybookBuilder().UseMemory().AddHandlersFrom<Program>());";
        return new($$"""
            {{program.Usings.ToFullString()}}
            {
            {{string.Concat(program.Members.OfType<GlobalStatementSyntax>().Select(statement => statement.ToFullString()))}}
            }
            {{check}}
            await {{Ending}}.RunAsync();
            {{string.Concat(types.Select(type => type.ToFullString()))}}
            """);
    }

    internal bool Has(string text) => Code.Contains(text, StringComparison.Ordinal);

    // The name of a Pulsar topic starts with "persistent://", and has no host.
    [GeneratedRegex(@"(?<!^persistent)://|\w:\d{2,5}\b|\b(Host|Server|Endpoint|AccountName) *=|\b\d+(\.\d+){3}\b", RegexOptions.IgnoreCase)]
    private static partial Regex Address();

    [GeneratedRegex("""
        (?<!WriteLater\()Under\.(S3|AzureBlobs)|AmazonS3Client|BlobContainerClient|BootstrapServers(?!\ =\ Local\.Kafka)
        |(?<!(Local\.GatewayPort\)|UseOrleansClient\(\w+\ =>\ \w+)\s*\.)UseDaybookClustering
        |(Broker|Clustering|Keeper|KeeperOptions|Postgres\w*|Npgsql|Connection|Connect(Async)?|Client)\((\w+:\s*)?[$@]*"[^"]*"
        """, RegexOptions.IgnorePatternWhitespace)]
    private static partial Regex Connection();
}
