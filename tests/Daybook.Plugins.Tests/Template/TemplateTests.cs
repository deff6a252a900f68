using Daybook.Servers.Packages;

namespace Daybook.Plugins.Tests.Template;

[Soak]
public sealed class TemplateTests
{
    [Fact]
    public async Task Plugin_of_the_template_passes_its_tests_and_is_loaded_upgraded_and_removed_while_the_book_runs()
    {
        using var plugins = new TemporaryFolder();
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(plugins.Path).OpenAsync();
        using var solution = await TemplateSolution.NewAsync(
            ["Daybook.Abstractions", "Daybook.Core", "Daybook.Testing"], "daybook-plugin", "Acme.Stock");
        Assert.Contains("Passed!", await solution.TestAsync("Acme.Stock"), StringComparison.Ordinal);

        await solution.PublishAsync("Acme.Stock/Acme.Stock", Path.Combine(plugins.Path, "Acme.Stock"));
        Assert.Equal("1.0.0", (await book.GetPlugins().LoadAsync("Acme.Stock")).Version);
        Assert.IsType<Outcome.Accepted>(await book.AddAsync("nail", 2));
        Assert.Equal("""acme.stock.added.v1 {"count":2}""", await book.LastOfAsync("nail"));

        solution.Replace("Acme.Stock/Acme.Stock/plugin.json", "1.0.0", "1.1.0");
        solution.Replace("Acme.Stock/Acme.Stock/Items.cs", "c.Count > 0", "c.Count > 2");
        await solution.PublishAsync("Acme.Stock/Acme.Stock", Path.Combine(plugins.Path, "Acme.Stock"));
        Assert.Equal("1.1.0", (await book.GetPlugins().LoadAsync("Acme.Stock")).Version);
        Assert.IsType<Outcome.Rejected>(await book.AddAsync("nail", 2));

        await book.GetPlugins().RemoveAsync("Acme.Stock");
        Assert.Empty(book.GetPlugins().List);
    }
}
