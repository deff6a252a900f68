using Daybook.Hosting.Tests.Templates;
using Daybook.Servers.Packages;

namespace Daybook.Hosting.Tests.Upgrades;

/// <summary>
/// The template of the previous release, with the files of the folder <c>Application</c>, published twice: on the packages of that release
/// and on today's. They are built on first use, because an exception of a fixture's own setup cannot skip a test.
/// </summary>
public sealed class TwoBuilds : IDisposable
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
    private readonly Dictionary<bool, Task<PublishedImage>> _old = [];
    private Task<PublishedImage>? _new;

    internal static Release Previous => Release.All[^1];

    /// <param name="hadEdition">Whether the old build sets the edition. The new one does, which acknowledges what changes.</param>
    internal async Task<(PublishedImage Old, PublishedImage New)> ImagesAsync(bool hadEdition)
    {
        if (!_old.TryGetValue(hadEdition, out var old))
            _old[hadEdition] = old = PublishAsync(TemplateSolution.ReleasedAsync(Previous, s_packages, "daybook", Name), hadEdition);
        return (await old, await (_new ??= PublishAsync(TemplateSolution.UpgradedAsync(Previous, s_packages, "daybook", Name), true)));
    }

    public void Dispose() => _solutions.ForEach(solution => solution.Dispose());

    private async Task<PublishedImage> PublishAsync(Task<TemplateSolution> created, bool hasEdition)
    {
        var solution = await created;
        _solutions.Add(solution);
        TemporaryFolder.Copy(Checkout.PathOf("tests", "Daybook.Hosting.Tests", "Upgrades", "Application"), solution[$"{Name}/{Name}"]);
        foreach (var (text, instead) in s_program)
            solution.Replace($"{Name}/{Name}/Program.cs", text, instead);
        if (!hasEdition)
            solution.Replace($"{Name}/{Name}/{Name}.csproj", "<DaybookEdition>1</DaybookEdition>", "");
        solution.Replace($"{Name}/{Name}/{Name}.csproj", "\"Daybook.Postgres\"", "\"Daybook.Postgres;Daybook.BookKeeper\"");
        var image = new PublishedImage(solution[Name]);
        await image.BuildAsync();
        return image;
    }
}
