using System.Text.RegularExpressions;

namespace Daybook.Plugins.Tests;

/// <summary>A plugin is replaced by another build, while the book has a snapshot of its aggregate.</summary>
public sealed partial class ChangedFoldTests : IAsyncLifetime
{
    private static readonly byte[] s_first = PluginFolder.Compile("loyalty", Loyalty.Code);

    private readonly PluginFolder _folder = new();
    private readonly LogLines _log = new();
    private Book _book = null!;

    private bool WasRefolded => _log.Lines.Any(line => line.Contains("card/ann was rebuilt", StringComparison.Ordinal));

    public async Task InitializeAsync()
    {
        _folder.Write("loyalty", PluginFolder.Manifest("loyalty"), s_first);
        _book = await new DaybookBuilder().UseMemory().Configure(o => (o.Partitions, o.SnapshotEvery) = (1, 2)).AddPlugins(_folder.Root)
            .OpenAsync(logging: _log);
        for (var i = 0; i < 4; i++)
            await _book.SendAsync("Visit");
    }

    public async Task DisposeAsync()
    {
        await _book.DisposeAsync();
        _folder.Dispose();
    }

    [Fact]
    public async Task Corrected_apply_gives_the_corrected_state_and_a_rollback_the_old_one()
    {
        Assert.Equal(6, await ReplaceAsync(Loyalty.With("+ 1000", "+ 2")));

        await _book.GetPlugins().RollBackAsync("loyalty");

        Assert.Equal(3000, await PointsAsync());
    }

    [Theory]
    [InlineData("= 11", "= 10")] // an initial value of the state
    [InlineData("12.5m", "13.5m")]
    [InlineData("= 13", "= 10")] // a static field
    [InlineData("15, 16", "16, 15")]
    [InlineData("+ 18", "- 18")] // a local function
    [InlineData("* 19", "* 10")] // a lambda
    [InlineData("twenty", "thirty")]
    [InlineData("0.21", "0.22")]
    [InlineData("22_000", "23_000")]
    [InlineData("> 23", ">= 23")]
    [InlineData("(OverflowException)", "(FormatException)")]
    [InlineData("return 24", "return 10")] // an iterator
    [InlineData("Twice<int>", "Twice<long>")]
    [InlineData("= 26", "= 10")] // a static constructor
    [InlineData(": 27", ": 10")] // a generic class
    [InlineData("=> 28", "=> 10")] // an override
    [InlineData("% 29", "% 10")] // a method that only .NET calls
    [InlineData(".Max()", ".Min()")]
    [InlineData("* 31", "* 10")] // an upcast
    [InlineData("/*upcasts*/", ".AddUpcast<Visited, Visited>(e => e)")]
    [InlineData("= 42", "= 10")] // an initial value of an event
    [InlineData("43)", "10)")] // a setter of an event
    [InlineData("=> 44", "=> 10")] // an implementation of the interface that Apply takes
    [InlineData("% 45", "% 10")] // a converter
    [InlineData("/*bases*/", ", ISpecial")]
    [InlineData("/*state*/", "public Card Apply(Noted e) => this;")]
    [InlineData("/*marks*/", "[Aggregate(\"card\", Version = 2)]")]
    public async Task Change_of_the_fold_is_found(string piece, string replacement)
    {
        await ReplaceAsync(Loyalty.With(piece, replacement));

        Assert.Contains(_log.Lines, line => line.Contains("The fold of Card has changed", StringComparison.Ordinal));
        Assert.True(WasRefolded);
    }

    [Theory]
    [InlineData("/*types*/", "")]
    [InlineData("/*types*/", "public static class A { public static object B = new { C = \"c\", D = new[] { 1, 2, 3, 4 } }; }")]
    [InlineData("/*types*/", "[EventType(\"other\", ChangesState = false)] public sealed record Other(int Count);")]
    [InlineData("/*rules*/", "public static IEnumerable<int> A(int b) { yield return A(1).Sum(c => c + b) + A(2).Max(c => c); }")]
    [InlineData("/*rules*/", "private static readonly TimeSpan s_first = int.TryParse(\"1\", out var n) ? new(n) : default;")]
    [InlineData("= 93", "= 10")] // another static field of the same class
    [InlineData("Noted(92)", "Noted(10)")] // a handler
    [InlineData("/*state*/", "public override string ToString() => \"card\"; public bool IsRich() => Points > 5;")]
    [InlineData("/*members*/", ", string? Note = null")]
    [InlineData("/*upcasts*/", ".AddUpcast<Noted, Noted>(e => e).Ignore(\"gone\")")]
    public async Task Unrelated_change_keeps_the_snapshots(string piece, string replacement)
    {
        Assert.Equal(3000, await ReplaceAsync(Loyalty.With(piece, replacement)));

        Assert.DoesNotContain(_log.Lines, line => line.Contains("fold of Card", StringComparison.Ordinal));
    }

    [Theory]
    [InlineData("Rules", "Terms")]
    [InlineData("Numbers", "Figures")]
    [InlineData("Visited", "Arrived")]
    public async Task Rename_keeps_the_snapshots(string name, string next)
    {
        await ReplaceAsync(Loyalty.Code.Replace(name, next, StringComparison.Ordinal));

        Assert.False(WasRefolded);
    }

    /// <summary>With other ids, every application would rebuild its states. Only a new compiler is a reason to change them here.</summary>
    [Fact]
    public async Task Ids_are_the_same_in_every_process_and_release()
    {
        await LoadAsync(Loyalty.With("+ 1000", "+ 2"));

        Assert.Equal("""[HarmlessChange("60f336b8", "4e1f4f68")]""", Declaration().Match(string.Concat(_log.Lines)).Value);
    }

    [Fact]
    public async Task Declaration_from_the_log_keeps_the_snapshots_for_that_change_only()
    {
        var changed = Loyalty.With("+ 1000", "+ 2");
        await LoadAsync(changed);
        var declared = Loyalty.With("/*marks*/", Declaration().Match(string.Concat(_log.Lines)).Value, changed);

        Assert.Equal(3000, await ReplaceAsync(declared));
        await _book.SendAsync("Visit"); // writes a snapshot, which the first version must be able to use
        Assert.Equal(3002, await ReplaceAsync(Loyalty.Code));
        Assert.False(WasRefolded);
        Assert.Equal(12, await ReplaceAsync(Loyalty.With("Points + 2", "Points + 3", declared)));
    }

    [Theory]
    [InlineData("=> 1", false)]
    [InlineData("=> 2", true)]
    public async Task Library_without_a_reference_to_daybook_is_followed(string body, bool isChanged)
    {
        const string Library = "public static class Tax { public static int Rate() => 1; }";
        var (before, after) = (await FoldWithAsync(Library), await FoldWithAsync(Loyalty.With("=> 1", body, Library) + " class B;"));

        Assert.Equal(isChanged, before != after);

        async Task<string> FoldWithAsync(string library)
        {
            var bytes = PluginFolder.Compile("tax", library);
            await File.WriteAllBytesAsync(Path.Combine(_folder.Root, "loyalty", "tax.dll"), bytes);
            _folder.Write("loyalty", PluginFolder.Manifest("loyalty"), PluginFolder.Compile(
                "loyalty", Loyalty.With("+ 1000", "+ Tax.Rate()"), Microsoft.CodeAnalysis.MetadataReference.CreateFromImage(bytes)));
            await _book.GetPlugins().LoadAsync("loyalty");
            return Declaration().Matches(string.Concat(_log.Lines))[^1].Value;
        }
    }

    [Fact]
    public async Task Version_whose_projection_misses_upcast_events_is_refused()
    {
        var code = Loyalty.With("/*types*/", """
            [Daybook.Projections.Projection("visits")] public sealed class Visits : Daybook.Projections.IDocumentProjection<Rank>
            {
                public IEnumerable<string> KeysOf(Daybook.Projections.ProjectedEvent e) => e.Body is Came ? ["all"] : [];
                public Rank Apply(string key, Rank? rank, Daybook.Projections.ProjectedEvent e) => new(1);
            }
            """, Loyalty.With("/*upcasts*/", ".AddProjection<Visits, Rank>()", Loyalty.With("+ 1000", "+ 2")));

        var refused = await Assert.ThrowsAsync<DaybookException>(() => LoadAsync(code));

        Assert.Contains("'Plugin.Came', but would never get", refused.Message, StringComparison.Ordinal);
    }

    [GeneratedRegex("""\[HarmlessChange\("\w{8}", "\w{8}"\)\]""")]
    private static partial Regex Declaration();

    private async Task<long> ReplaceAsync(string code)
    {
        await LoadAsync(code);
        return await PointsAsync();
    }

    private async Task LoadAsync(string code)
    {
        _folder.Write("loyalty", "2.0", code);
        await _book.GetPlugins().LoadAsync("loyalty");
    }

    private async Task<long> PointsAsync() => Assert.IsType<long>(Assert.IsType<Outcome.Accepted>(await _book.SendAsync("Peek")).Result);
}
