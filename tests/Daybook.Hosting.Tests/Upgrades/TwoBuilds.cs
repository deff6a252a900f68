using Daybook.Hosting.Tests.Templates;
using Daybook.Servers.Packages;

namespace Daybook.Hosting.Tests.Upgrades;

/// <summary>
/// The template of the previous release, with the files of the folder <c>Application</c>, published twice: on the packages of that release
/// and on today's. They are built on first use, because an exception of a fixture's own setup cannot skip a test.
/// </summary>
public class TwoBuilds : IDisposable
{
    private const string Name = "Acme.Stock";

    private static readonly (string Text, string Instead)[] s_program =
    [
        ("CreateBuilder(args)", "CreateBuilder(args).WithSilo()"),
        (".UsePostgres(builder.Configuration, \"Daybook\").OnReplicas()", ".AsConfigured(builder.Configuration)"),
        (".AddReaction<Notifications>()", ".AddReaction<Notifications>().AddWorkloads(builder.Configuration)"),
        (".Expose<Add>()", ".Expose<Add>().Expose<Pay>()"),
        ("await app.RunAsync();", "app.MapWorkloads();\nawait app.RunAsync();"),
    ];

    private static readonly string[] s_packages = [.. ApplicationTemplateTests.Packages, "Daybook.BookKeeper", "Daybook.Tiering"];

    private readonly List<TemplateSolution> _solutions = [];
    private Task<(PublishedImage, PublishedImage)>? _images;

    internal virtual Release Previous => Release.All[^1];

    internal Task<(PublishedImage Old, PublishedImage New)> ImagesAsync() => _images ??= BuildAsync();

    public void Dispose()
    {
        _solutions.ForEach(solution => solution.Dispose());
        GC.SuppressFinalize(this);
    }

    private async Task<(PublishedImage, PublishedImage)> BuildAsync() => (
        await PublishAsync(await TemplateSolution.ReleasedAsync(Previous, s_packages, "daybook", Name), "PREVIOUS"),
        await PublishAsync(await TemplateSolution.UpgradedAsync(Previous, s_packages, "daybook", Name), "TODAY"));

    private async Task<PublishedImage> PublishAsync(TemplateSolution solution, string symbol)
    {
        _solutions.Add(solution);
        TemporaryFolder.Copy(Checkout.PathOf("tests", "Daybook.Hosting.Tests", "Upgrades", "Application"), solution[$"{Name}/{Name}"]);
        foreach (var (text, instead) in s_program)
            solution.Replace($"{Name}/{Name}/Program.cs", text, instead);
        solution.Replace($"{Name}/{Name}/{Name}.csproj", "<Nullable>", $"<DefineConstants>{symbol}</DefineConstants><Nullable>");
        solution.Replace($"{Name}/{Name}/{Name}.csproj", "\"Daybook.Postgres\"", "\"Daybook.Postgres;Daybook.BookKeeper\"");
        var image = new PublishedImage(solution[Name]);
        await image.BuildAsync();
        return image;
    }
}
