using System.Text.Json;
using Daybook.Embedded.Subjects;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests.Importing;

/// <summary>Mistakes, and the other commands that take a tenant.</summary>
public sealed partial class TenantMoveTests
{
    [Theory]
    [InlineData("North", "no events in the scope of tenant 'North'")]
    [InlineData("a/b", "A tenant's name must have")]
    public async Task Wrong_name_is_an_error_and_keeps_an_earlier_export(string tenant, string problem)
    {
        File.WriteAllText(_folder["file"], "earlier");

        await ExpectAsync(2, problem, ["export", "--book", clubs["tenant"], "--tenant", tenant, .. Files]);

        Assert.Equal("earlier", File.ReadAllText(_folder["file"]));
        Assert.False(File.Exists(_folder["keys"]));
    }

    [Fact]
    public async Task Keys_are_asked_for_and_never_mixed_with_those_of_others()
    {
        string[] north = ["export", "--book", clubs["tenant"], "--tenant", "north"];
        await ExpectAsync(0, "Add --keys FILE", [.. north, "--to", _folder["file"]]);
        await ExpectAsync(2, "does not exist", [.. Import, _folder["book"]]);
        Assert.False(Directory.Exists(_folder["book"]));

        await ExpectAsync(0, "3 data subjects",
            ["keys", "copy", "--tenant", "south", "--from", clubs["tenant/subject-keys.db"], "--to", _folder["keys"]]);

        Assert.All(await new SqliteSubjectKeyStore(_folder["keys"]).ListAsync(""),
            key => Assert.StartsWith("member/@tenant:south/", key.Subject, StringComparison.Ordinal));
        await ExpectAsync(2, "already has keys that are not this tenant's", [.. north, .. Files]);
    }

    [Theory]
    [InlineData("spread", "streams list member/", "ann bob cy")]
    [InlineData("tenant", "streams list member/b", "bob")]
    [InlineData("tenant", "streams list member/@tenant:north/c", "cy")]
    [InlineData("spread", "streams read member/bob", "bob bob")]
    [InlineData("spread", "events find --type club.joined", "ann bob cy")]
    [InlineData("tenant", "events find --type club.joined --stream member/a", "ann")]
    [InlineData("tenant", "events tail --type club.joined --last 1", "cy")]
    public async Task Commands_take_plain_keys_and_show_only_the_tenant(string book, string command, string keys)
    {
        var (code, output) = await ToolAsync([.. command.Split(' '), "--tenant", "north", "--json", "--book", clubs[book]]);

        Assert.True(code == 0, output);
        var rows = output.StartsWith('[') ? [.. JsonElement.Parse(output).EnumerateArray()]
            : output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => JsonElement.Parse(line)).ToList();
        Assert.Equal(keys.Split(' ').Select(key => $"member/@tenant:north/{key}"),
            rows.Select(row => row.GetProperty("stream").GetString()!).Order(StringComparer.Ordinal));
    }

    [Theory]
    [InlineData("streams read member/@tenant:south/ann", "does not belong to tenant 'north'")]
    [InlineData("events find --stream member/@tenant:south/", "does not belong to tenant 'north'")]
    [InlineData("streams read member", "must be named CATEGORY/KEY")]
    public Task Name_outside_the_tenant_is_an_error(string command, string problem) =>
        ExpectAsync(2, problem, [.. command.Split(' '), "--tenant", "north", "--book", clubs["spread"]]);
}
