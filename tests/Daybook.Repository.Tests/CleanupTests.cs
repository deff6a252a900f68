using System.Text.RegularExpressions;

namespace Daybook.Repository.Tests;

/// <summary>xUnit 2 does not call <see cref="IAsyncDisposable"/> on a test class, so its folders and stores would stay behind.</summary>
public sealed partial class CleanupTests
{
    [Fact]
    public void Test_classes_clean_up_through_an_interface_that_xunit_calls() => Repository.ExpectNone(
        Repository.Files("tests", ".cs").Where(file => NeverDisposed().IsMatch(Repository.Read(file))),
        "Implement IAsyncLifetime.");

    [Theory]
    [InlineData("public sealed class StoreTests : IAsyncDisposable", true)]
    [InlineData("public sealed class StoreTests : IAsyncLifetime, IAsyncDisposable", false)]
    [InlineData("public sealed class Store : IAsyncDisposable", false)]
    public void Seeded_class_is_found(string declaration, bool isFound) => Assert.Equal(isFound, NeverDisposed().IsMatch(declaration));

    [GeneratedRegex(@"^public .*class \w+Tests\b(?!.*IAsyncLifetime).*IAsyncDisposable", RegexOptions.Multiline)]
    private static partial Regex NeverDisposed();
}
