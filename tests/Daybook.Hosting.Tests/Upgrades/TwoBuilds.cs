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
        (".OnReplicas()", ".AsConfigured(builder.Configuration)"),
        (".AddReaction<Notifications>()", ".AddReaction<Notifications>().AddWorkloads()"),
        (".Expose<Add>()", ".Expose<Add>().Expose<Pay>()"),
        ("await app.RunAsync();", "app.MapWorkloads();\nawait app.RunAsync();"),
    ];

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
        await PublishAsync(await TemplateSolution.ReleasedAsync(Previous, ApplicationTemplateTests.Packages, "daybook", Name), "PREVIOUS"),
        await PublishAsync(await TemplateSolution.UpgradedAsync(Previous, ApplicationTemplateTests.Packages, "daybook", Name), "TODAY"));

    private async Task<PublishedImage> PublishAsync(TemplateSolution solution, string symbol)
    {
        _solutions.Add(solution);
        TemporaryFolder.Copy(Checkout.PathOf("tests", "Daybook.Hosting.Tests", "Upgrades", "Application"), solution[$"{Name}/{Name}"]);
        foreach (var (text, instead) in s_program)
            solution.Replace($"{Name}/{Name}/Program.cs", text, instead);
        solution.Replace($"{Name}/{Name}/{Name}.csproj", "<Nullable>", $"<DefineConstants>{symbol}</DefineConstants><Nullable>");
        var image = new PublishedImage(solution[Name]);
        await image.BuildAsync();
        return image;
    }
}
