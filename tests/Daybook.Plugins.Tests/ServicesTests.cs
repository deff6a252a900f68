using System.Threading.Channels;
using Microsoft.Extensions.DependencyInjection;

namespace Daybook.Plugins.Tests;

/// <summary>The services of a plugin live as long as anything uses them, and no longer.</summary>
public sealed class ServicesTests
{
    private const string Empty =
        "namespace Plugin; public sealed class Entry : IPlugin { public void Register(IPluginBuilder book) => " +
        "book.AddHandlersFrom<Entry>(); }";

    private readonly Channel<string> _log = Channel.CreateUnbounded<string>();
    private readonly SemaphoreSlim _gate = new(0);

    [Fact]
    public async Task Services_stay_for_a_command_that_outlasts_several_changes_and_end_with_the_book()
    {
        using var folder = new PluginFolder();
        Write(folder, "other", "1");
        Write(folder, "stock", "1");
        await using var services = new ServiceCollection().AddSingleton(_log).AddSingleton(_gate).BuildServiceProvider();
        var book = await new DaybookBuilder().UseMemory()
            .AddPlugins(folder.Root, o => o.SharedServices.UnionWith([typeof(Channel<string>), typeof(SemaphoreSlim)]))
            .OpenAsync(services);
        await using var closing = book;
        var plugins = book.GetPlugins();
        var sending = book.SendAsync(
            "Add", """{"item":"nail","count":1}"""u8.ToArray(), new CommandId(Guid.NewGuid()), new CommandOptions { Tenant = "stock" });
        Assert.Equal("stock 1 waits", await _log.Reader.ReadAsync());

        foreach (var (name, version) in new[] { ("other", "2"), ("stock", "2"), ("other", "3") })
        {
            Write(folder, name, version);
            await plugins.LoadAsync(name);
        }

        Assert.Equal("other 2 ends", await _log.Reader.ReadAsync()); // the command began before it, and needs what was there then
        _gate.Release(2); // the first version has no read models any more, so the command passes the next one too
        Assert.IsType<Outcome.Accepted>(await sending);
        await book.DisposeAsync();
        _log.Writer.Complete();
        Assert.Equal(
            ["other 1 ends", "other 3 ends", "stock 1 ends", "stock 2 ends", "stock 2 waits"],
            await _log.Reader.ReadAllAsync().Order().ToListAsync());
    }

    [Fact]
    public async Task Objects_of_a_plugin_are_disposed_once_when_it_is_replaced_or_the_book_closes()
    {
        using var folder = new PluginFolder();
        WriteDisposable(folder, "1");
        await using var services = new ServiceCollection().AddSingleton(_log).BuildServiceProvider();
        await using var book = await new DaybookBuilder().UseMemory()
            .AddPlugins(folder.Root, o => o.SharedServices.Add(typeof(Channel<string>))).OpenAsync(services);
        WriteDisposable(folder, "2");

        await book.GetPlugins().LoadAsync("other");
        List<string> lines = [];
        while (!lines.Contains("-Entry 1"))
            lines.Add(await _log.Reader.ReadAsync().AsTask().WaitAsync(TimeSpan.FromMinutes(1)));
        Assert.DoesNotContain("-Passing 2", lines);
        await book.DisposeAsync();
        _log.Writer.Complete();
        lines.AddRange(await _log.Reader.ReadAllAsync().ToListAsync());

        Assert.Equal(6, lines.Distinct().Count(line => line[0] == '-'));
        Assert.Equal(Of('+'), Of('-').Where(line => !line.StartsWith("Entry", StringComparison.Ordinal)));

        IEnumerable<string> Of(char sign) => lines.Where(line => line[0] == sign).Select(line => line[1..]).Order();
    }

    private static void WriteDisposable(PluginFolder folder, string version) => folder.Write("other", version, $$"""
        using System.Collections.Generic; using System.Threading; using System.Threading.Channels; using System.Threading.Tasks;
        using Daybook.Projections;
        namespace Plugin;
        public sealed class Entry : IPlugin, IDisposable
        {
            public void Register(IPluginBuilder book) => book.AddBehavior<Passing>().AddProjection<Nothing, Seen>();
            public void Dispose() => Logged.Log!.Writer.TryWrite("-Entry {{version}}");
        }
        public abstract class Logged : IDisposable
        {
            public static Channel<string>? Log;
            protected Logged(Channel<string> log) => (Log = log).Writer.TryWrite($"+{GetType().Name} {{version}}");
            public void Dispose() => Log!.Writer.TryWrite($"-{GetType().Name} {{version}}");
        }
        [Authorizes(false)]
        public sealed class Passing(Channel<string> log) : Logged(log), ICommandBehavior
        {
            public ValueTask<Outcome> HandleAsync(object c, CommandId id, CommandOptions o, NextBehavior next, CancellationToken t) =>
                next(o);
        }
        public sealed record Seen(int Count);
        [Projection("other")]
        public sealed class Nothing(Channel<string> log) : Logged(log), IDocumentProjection<Seen>
        {
            public IEnumerable<string> KeysOf(ProjectedEvent e) => [];
            public Seen? Apply(string key, Seen? seen, ProjectedEvent e) => seen;
        }
        """);

    /// <summary>A plugin whose behaviour waits for the gate, and then uses a service and a read model.</summary>
    private static void Write(PluginFolder folder, string name, string version) => folder.Write(name, version, $$"""
        using System.Collections.Generic; using System.Threading; using System.Threading.Channels; using System.Threading.Tasks;
        using Daybook.Projections; using Microsoft.Extensions.DependencyInjection;
        {{(name == "stock" ? Stock.First : Empty).Replace("=> book.AddHandlersFrom<Entry>();", """
            {
                book.Services.AddSingleton<Own>();
                book.AddHandlersFrom<Entry>().AddBehavior<Waiting>().AddProjection<Nothing, Seen>();
            }
            """, StringComparison.Ordinal)}}
        public sealed class Own(Channel<string> log) : IDisposable
        {
            private bool _ended;
            public void Use() => ObjectDisposedException.ThrowIf(_ended, this);
            public void Dispose() => _ended = log.Writer.TryWrite("{{name}} {{version}} ends");
        }
        [Authorizes(false)]
        public sealed class Waiting(Own own, SemaphoreSlim gate, Channel<string> log, IReadModel<Seen> read) : ICommandBehavior
        {
            public async ValueTask<Outcome> HandleAsync(object c, CommandId id, CommandOptions options, NextBehavior next, CancellationToken token)
            {
                if (options.Tenant == "{{name}}")
                {
                    log.Writer.TryWrite("{{name}} {{version}} waits");
                    await gate.WaitAsync(token);
                }
                own.Use();
                await read.GetAsync("nail", token);
                return await next(options);
            }
        }
        public sealed record Seen(int Count);
        [Projection("{{name}}")]
        public sealed class Nothing : IDocumentProjection<Seen>
        {
            public IEnumerable<string> KeysOf(ProjectedEvent e) => [];
            public Seen? Apply(string key, Seen? seen, ProjectedEvent e) => seen;
        }
        """);
}
