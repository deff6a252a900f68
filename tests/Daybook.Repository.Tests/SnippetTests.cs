namespace Daybook.Repository.Tests;

/// <summary>The C# blocks of each page, put together in their order, are a program that compiles.</summary>
[Integration]
public sealed class SnippetTests
{
    public static TheoryData<string> Pages => [.. PageCode.Pages];

    [Theory, MemberData(nameof(Pages))]
    public void Code_of_the_pages_compiles(string page) =>
        Repository.ExpectNone(Errors(PageCode.Blocks(page)).Select(error => $"{page}: {error}"),
            "Correct the code blocks of the page; they are read as one program.");

    [Fact]
    public void The_first_lines_are_in_the_readme() => Assert.Contains("README.md", PageCode.Pages);

    [Fact]
    public void Code_that_names_what_is_not_there_is_found() =>
        Assert.Contains("AddHandlersFor", Assert.Single(Errors(["using Daybook;\nnew DaybookBuilder().AddHandlersFor<int>();"])),
            StringComparison.Ordinal);

    private static IEnumerable<string> Errors(IEnumerable<string> blocks) =>
        PageCode.Errors(PageCode.Compile(PageCode.Program(blocks).ToFullString(), Generators.All).GetDiagnostics());
}
