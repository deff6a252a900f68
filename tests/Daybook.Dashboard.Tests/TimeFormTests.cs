using System.CommandLine;
using System.Globalization;
using System.Net.Http.Json;
using System.Text.Json;
using Daybook.AspNetCore;
using Daybook.Cli;
using Daybook.Cli.Backups;
using Daybook.Core.Operations;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Dashboard.Tests;

/// <summary>Every form of a time means the same instant at every entry point, on a machine that is far from UTC.</summary>
[Collection(nameof(TimeFormTests)), CollectionDefinition(nameof(TimeFormTests), DisableParallelization = true)]
public sealed class TimeFormTests : IDisposable
{
    private readonly string? _zone = Environment.GetEnvironmentVariable("TZ");
    private readonly TemporaryFolder _folder = new();

    public TimeFormTests() => SetZone("Pacific/Chatham");

    /// <summary>Returns null if the text is refused.</summary>
    private delegate Task<DateTimeOffset?> EntryPoint(string text);

    public void Dispose()
    {
        SetZone(_zone);
        _folder.Dispose();
    }

    [Fact]
    public async Task Arguments_in_code_and_of_queries_take_every_form()
    {
        await ExpectAsync(Caught(text => AsOfTime.Parse(text)), TimeForms.All);
        await ExpectAsync(Caught(text => QueryArguments.Of([("until", text)]).Optional<DateTimeOffset>("until")), TimeForms.All);
        await ExpectAsync(Caught(text => BackupCommands.At(text).Time), TimeForms.All);
    }

    [Fact]
    public async Task Every_time_option_of_the_tool_takes_every_form()
    {
        var options = OptionsOf(DaybookTool.Create(_ => null, null)).OfType<Option<DateTimeOffset?>>().DistinctBy(each => each.Name);
        Assert.Superset(new HashSet<string> { "--since", "--before", "--until", "--sent-at" }, options.Select(o => o.Name).ToHashSet());
        foreach (var option in options)
        {
            var command = new Command("tool") { option };
            await ExpectAsync(text => Task.FromResult(
                command.Parse([option.Name, text]) is { Errors.Count: 0 } words ? words.GetValue(option) : null), TimeForms.All);
        }

        static IEnumerable<Option> OptionsOf(Command command) => command.Options.Concat(command.Subcommands.SelectMany(OptionsOf));
    }

    [Fact]
    public async Task Import_takes_every_form_and_names_a_value_that_is_no_time()
    {
        Assert.Contains("without an offset, such as '2031-03-05T17:04', are read as UTC",
            (await ImportAsync(TimeForms.All.Select(form => form.Text))).Output, StringComparison.Ordinal);
        await ToolAsync("export", "--book", _folder["book"], "--to", _folder["export"]);
        var times = File.ReadLines(_folder["export"]).Select(line => JsonElement.Parse(line).GetProperty("time").GetDateTimeOffset());
        Assert.Equal(TimeForms.All, TimeForms.All.Select(form => form.Text).Zip(times));

        foreach (var text in TimeForms.Invalid.Append("03/05/2031").Where(text => text.All(char.IsAscii)))
            Assert.Contains($"\"time\" is '{text[..4]}", (await ImportAsync([text])).Output, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Gateway_dashboard_and_as_of_command_take_every_form()
    {
        DateTimeOffset? sent = null;
        await using var shop = await RunningShop.StartAsync(map: app =>
        {
            app.MapDaybookDashboard();
            var group = app.MapDaybook();
            group.MapCommand<Dated, Take>("/body", (body, _) => Note(body.At));
            group.MapCommand<Dated, Take>("/route/{**at}", (_, _, context) => Note(context.Route<DateTimeOffset>("at")));
        });
        await shop.SendAsync(new Order("ink", 1));

        await ExpectAsync(async text => TimeAfter("as of ", await GetAsync($"/daybook/aggregates/stock/no?asOf={Escaped(text)}")));
        await ExpectAsync(async text => TimeAfter("\"time\":\"", await GetAsync($"api/as-of?streams=stock/ink&time={Escaped(text)}")));
        await ExpectAsync(text => PostAsync("/daybook/body", text));
        await ExpectAsync(text => PostAsync($"/daybook/route/{string.Join('/', text.Split('/').Select(Escaped))}", "2020-01-01"));
        await ExpectAsync(async text => TimeAfter("\"asOf\": \"", (await ToolAsync(
            "aggregates", "as-of", text, "stock/ink", "--book", shop.Address.GetLeftPart(UriPartial.Authority))).Output));

        Take Note(DateTimeOffset time)
        {
            sent = time;
            return new Take("none", 1);
        }

        async Task<string> GetAsync(string address) => await (await shop.Client.GetAsync(address)).Content.ReadAsStringAsync();

        async Task<DateTimeOffset?> PostAsync(string address, string at)
        {
            using var request = new HttpRequestMessage(HttpMethod.Post, address) { Content = JsonContent.Create(new { at }) };
            request.Headers.Add("Idempotency-Key", $"{Guid.NewGuid()}");
            sent = null;
            using var response = await shop.Client.SendAsync(request);
            Assert.Equal(sent is null, (int)response.StatusCode == 400);
            return sent;
        }
    }

    [Fact]
    public async Task Form_with_two_meanings_still_works_in_an_option_and_its_meaning_is_shown()
    {
        await ImportAsync(["2031-03-05T00:00Z"]);

        var (code, output) = await ToolAsync("events", "find", "--since", "03/05/2031", "--book", _folder["book"]);

        Assert.Equal(0, code);
        Assert.Contains("'03/05/2031' is read as 2031-03-05T00:00:00Z", output, StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task Forms_find_a_parser_that_uses_the_zone_of_the_machine()
    {
        Skip.If(OperatingSystem.IsWindows(), "Windows ignores the variable TZ.");
        var wrong = await MisreadAsync(
            Caught(text => DateTimeOffset.TryParse(text, CultureInfo.InvariantCulture, out var time) ? time : null), TimeForms.All);
        Assert.Contains("'2031-03-05T17:04' is read as 2031-03-05T17:04:00.0000000+13:45", wrong);
    }

    private static async Task ExpectAsync(EntryPoint read, IEnumerable<(string, DateTimeOffset)>? forms = null) =>
        Assert.Empty((await MisreadAsync(read, forms ?? TimeForms.Some)).Take(5));

    private static async Task<List<string>> MisreadAsync(EntryPoint read, IEnumerable<(string Text, DateTimeOffset Instant)> forms)
    {
        var wrong = new List<string>();
        foreach (var (text, instant) in forms.Select(form => (form.Text, (DateTimeOffset?)form.Instant))
            .Concat(TimeForms.Invalid.Select(text => (text, default(DateTimeOffset?)))))
        {
            if (await read(text) is var found && found != instant)
                wrong.Add($"'{text}' is read as {found:O}");
        }
        return wrong;
    }

    private static EntryPoint Caught(Func<string, DateTimeOffset?> read) => text =>
    {
        try
        {
            return Task.FromResult(read(text));
        }
        catch (DaybookException e) when (e.Code == ErrorCode.InvalidArgument)
        {
            return Task.FromResult<DateTimeOffset?>(null);
        }
    };

    private static DateTimeOffset? TimeAfter(string mark, string response) => response.Split(mark) is [_, var rest]
        ? DateTimeOffset.Parse(rest.Split('"')[0].TrimEnd('.'), CultureInfo.InvariantCulture)
        : null;

    private static string Escaped(string text) => Uri.EscapeDataString(text);

    private static void SetZone(string? name)
    {
        Environment.SetEnvironmentVariable("TZ", name);
        TimeZoneInfo.ClearCachedData();
    }

    private async Task<(int Code, string Output)> ImportAsync(IEnumerable<string> times)
    {
        await File.WriteAllLinesAsync(_folder["file"], times.Select((time, i) => JsonSerializer.Serialize(
            new { stream = "note/1", version = i + 1, type = "noted", commandId = Guid.NewGuid(), time, data = 1 })));
        return await ToolAsync("import", "jsonl", "--from", _folder["file"], "--book", _folder["book"], "--partitions", "1");
    }

    public sealed record Dated(DateTimeOffset At);
}
