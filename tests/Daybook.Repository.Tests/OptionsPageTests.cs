namespace Daybook.Repository.Tests;

/// <summary>docs/reference/options.md follows from the docstrings, and those from what a new object holds.</summary>
public sealed class OptionsPageTests
{
    public static TheoryData<string> Names => [.. OptionsPage.Classes.Select(type => type.Name)];

    [Theory, MemberData(nameof(Names))]
    public void Docstrings_of_options_state_their_meaning_and_their_default(string options) => Repository.ExpectNone(
        from option in OptionsPage.OptionsOf(OptionsPage.Classes.Single(type => type.Name == options))
        where !option.IsRight
        select $"{options}.{option.Name} has '{option.Value ?? "null"}', and its docstring: {option.Summary}",
        "Write what each option means, and a sentence with its default: 'Default 10 s.', 'Default 1 MiB.', 'Default null.', 'Default: " +
        "the thread pool.'");

    [Fact]
    public void The_page_of_options_is_that_of_the_code() =>
        Repository.ExpectRecorded("docs/reference/options.md", OptionsPage.Print(), "The options have changed.");
}
