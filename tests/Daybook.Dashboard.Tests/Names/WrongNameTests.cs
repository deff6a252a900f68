using System.CommandLine;
using System.Reflection;
using System.Runtime.CompilerServices;
using Daybook.Cli;
using Daybook.Cli.Tests;
using Daybook.Projections;
using Daybook.Reactions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Daybook.Dashboard.Tests.Names;

/// <summary>Finds every call and tool command that takes a name, and passes it a wrong one. An error or a warning must quote that name.
/// </summary>
[Integration]
public sealed class WrongNameTests
{
    /// <summary>The class of the category <c>stock</c>, and the name of nothing.</summary>
    private const string Wrong = nameof(Stock);

    /// <summary>A tenant needs no registration, and the others return false.</summary>
    private static readonly string[] s_takeAnyName = ["ForTenant", "EnterTenant", "DropAsync", "RetireOutboxAsync"];

    [Fact]
    public async Task Every_call_reports_a_wrong_name()
    {
        var log = new LogLines();
        await using var shop = await RunningShop.StartAsync(builder => builder.Logging.AddProvider(log));
        object[] values =
        [
            shop.Book, shop.Book.Streams, shop.Book.Admin, shop.Services.GetRequiredService<IProjections>(),
            shop.Services.GetRequiredService<IDeadLetters>(), shop.Services.GetRequiredService<IPersonalData>(),
            await shop.SendAsync(new Order("tea", 1)), Wrong, StreamId.For(Wrong, "tea"), new EventFilter { Category = Wrong },
            new CommandId(Guid.NewGuid()), new StreamVersion(1), new Position[1], new RemovalOptions(),
        ];
        var (calls, silent) = (Calls().ToList(), new List<string>());

        foreach (var call in calls)
        {
            var logged = log.Lines.Count;
            var error = await Record.ExceptionAsync(() => InvokeAsync(call, values).WaitAsync(Wait.Limit));
            if (!log.Lines.Skip(logged).Append((error as DaybookException)?.Message ?? "").Any(Quotes))
                silent.Add($"{call.Name}{(error is null ? "" : $": {error.Message}")}");
        }

        Assert.Superset(new HashSet<string> { "ForgetAsync", "DeleteTenantAsync", "Retry" }, calls.Select(call => call.Name).ToHashSet());
        Assert.True(silent.Order().SequenceEqual(s_takeAnyName.Order()), string.Join('\n', silent));
    }

    [Fact]
    public async Task Every_command_for_a_node_reports_a_wrong_name()
    {
        await using var shop = await RunningShop.StartWithOperatorAsync();
        await shop.SendAsync(new Order("tea", 1));
        var (lines, silent) = (LinesBelow(DaybookTool.Create(_ => null, null)).ToList(), new List<string>());

        foreach (var line in lines)
        {
            var (code, output) = await InProcessTool.ToolAsync([.. line.Split(' '), "--book", $"{shop.Address}", "--token", "ada"]);
            if (code != 1 && !Quotes(output)) // 1 means that a search found nothing
                silent.Add($"{line} ended with {code}: {output}");
        }

        Assert.Contains($"export --tenant {Wrong}", lines);
        Assert.True(silent.Count == 0, string.Join('\n', silent));
    }

    private static bool Quotes(string text) => text.Contains(Wrong, StringComparison.Ordinal);

    private static IEnumerable<MethodInfo> Calls()
    {
        Type[] services =
            [typeof(IDaybook), typeof(IEventStore), typeof(BookAdmin), typeof(IProjections), typeof(IDeadLetters), typeof(IPersonalData)];
        return from type in typeof(IDaybook).Assembly.ExportedTypes.Concat(typeof(Book).Assembly.ExportedTypes)
               from method in type.GetMethods()
               let parameters = method.GetParameters()
               where services.Contains(method.IsDefined(typeof(ExtensionAttribute)) ? parameters[0].ParameterType : type)
               where parameters.Any(each => each.ParameterType == typeof(string) || each.Name is "filter" or "subject")
               select method;
    }

    private static async Task InvokeAsync(MethodInfo call, object[] values)
    {
        var arguments = Array.ConvertAll(call.GetParameters(), each => Array.Find(values, each.ParameterType.IsInstanceOfType));
        var result = call.Invoke(
            Array.Find(values, call.DeclaringType!.IsInstanceOfType), BindingFlags.DoNotWrapExceptions, null, arguments, null);
        await (result switch
        {
            IAsyncEnumerable<object> items => items.AnyAsync().AsTask(),
            IAsyncEnumerable<BookEvent> events => events.AnyAsync().AsTask(),
            _ => result as Task ?? result?.GetType().GetMethod("AsTask")?.Invoke(result, null) as Task ?? Task.CompletedTask,
        });
    }

    private static IEnumerable<string> LinesBelow(Command parent) => parent.Subcommands.SelectMany(
        command => (command.Subcommands.Count > 0 ? LinesBelow(command) : LinesOf(command)).Select(rest => $"{command.Name} {rest}"));

    /// <summary>One line for each name that a command takes. Its other words are valid.</summary>
    private static IEnumerable<string> LinesOf(Command command)
    {
        if (!command.Options.Any(option => option.Name == "--token"))
            yield break;
        var needed = command.Options.Where(option => option.Required || option.Name is "--yes" or "--all")
            .Where(option => option.Name != "--book").Select(option => option.Required ? $"{option.Name} pieces" : option.Name).ToList();
        foreach (var named in command.Arguments.Where(each => each.Name is "name" or "reaction" or "tenant" or "aggregate" or "aggregates"))
            yield return string.Join(' ', Arguments(named).Concat(needed));
        if (command.Options.Any(option => option.Name == "--tenant"))
            yield return string.Join(' ', Arguments(null).Concat(needed).Append($"--tenant {Wrong}"));

        IEnumerable<string> Arguments(Argument? wrong) => command.Arguments
            .Where(each => each == wrong || each.Arity.MinimumNumberOfValues > 0).Select(each => each.Name switch
            {
                "stream" or "aggregate" or "aggregates" => each == wrong ? $"{Wrong}/tea" : "stock/tea",
                _ when each == wrong => Wrong,
                "reaction" => "refill",
                "time" => "2020-01-01T00:00:00Z",
                "id" => $"{Guid.NewGuid()}",
                "position" => $"{default(Position)}",
                _ => "1",
            });
    }
}
