using System.Text;
using Daybook.Hosting;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Daybook.Plugins.Tests;

/// <summary>A plugin brings all that a program can register, made by a container of its own.</summary>
public sealed class WholePluginTests
{
    [Fact]
    public async Task Plugin_has_services_behaviours_preparations_projections_and_reactions()
    {
        using var folder = new PluginFolder();
        folder.Write("shop", "1.0", Shop("one"));
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root).OpenAsync();
        var plugins = book.GetPlugins();

        await BuyAsync(book, "tea");

        await EventuallyAsync(book, "thanks/tea", "bought 1 tea at 7 by shop one");
        Assert.Equal(["reaction:thank", "sold"], book.Projections.Registered.Select(id => id.Name).Order());
    }

    [Fact]
    public async Task Handler_of_a_plugin_names_a_fixed_aggregate()
    {
        using var folder = new PluginFolder();
        folder.Write("shop", "1.0", Shop("one"));
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root).OpenAsync();

        await book.SendAsync("Donate", "{}"u8.ToArray(), new CommandId(Guid.NewGuid()));

        await EventuallyAsync(book, "thanks/gifts", "bought 1 gifts at 1 by shop one");
    }

    [Fact]
    public async Task Plugin_uses_the_reserved_keys_that_the_program_allows()
    {
        using var folder = new PluginFolder();
        folder.Write("shop", "1.0", Shop("one"));
        await using var book = await new DaybookBuilder().UseMemory().AllowReservedKeys("@tenant:old/").AddPlugins(folder.Root).OpenAsync();

        await BuyAsync(book, "@tenant:old/tea");

        await EventuallyAsync(book, "thanks/@tenant:old/tea", "bought 1 @tenant:old/tea at 7 by shop one");
    }

    [Fact]
    public async Task Next_version_goes_on_where_the_projections_and_reactions_of_the_last_one_ended()
    {
        using var folder = new PluginFolder();
        folder.Write("shop", "1.0", Shop("one"));
        await using var book = await new DaybookBuilder().UseMemory().AddPlugins(folder.Root).OpenAsync();
        var plugins = book.GetPlugins();
        await BuyAsync(book, "tea");
        await EventuallyAsync(book, "thanks/tea", "bought 1 tea at 7 by shop one");

        folder.Write("shop", "2.0", Shop("two"));
        await plugins.LoadAsync("shop");
        await BuyAsync(book, "tea");

        await EventuallyAsync(book, "thanks/tea", "bought 2 tea at 7 by shop two");
        await Wait.UntilAsync(() =>
        {
            GC.Collect();
            GC.WaitForPendingFinalizers();
            return !plugins.List.Single().IsReplacedInMemory;
        }, "the first version has left memory");
        await plugins.RemoveAsync("shop");
        Assert.Empty(book.Projections.Registered);
    }

    [Theory]
    [InlineData("public sealed class Sold", "public sealed class Sold(Uri missing)", "Sold")]
    [InlineData("public sealed class Signing", "public sealed class Signing(Uri missing)", "Signing")]
    [InlineData("[Projection(\"sold\")]", "[Projection(\"seen\")]", "'seen'")]
    public async Task Part_that_cannot_serve_refuses_the_version_and_the_last_one_goes_on(string right, string wrong, string named)
    {
        using var folder = new PluginFolder();
        folder.Write("shop", "1.0", Shop("one"));
        await using var book = await new DaybookBuilder().UseMemory().AddProjection<Seen, Seen.Item>().AddPlugins(folder.Root).OpenAsync();
        var plugins = book.GetPlugins();
        folder.Write("shop", "2.0", Shop("two").Replace(right, wrong, StringComparison.Ordinal));

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await plugins.LoadAsync("shop"));

        Assert.Equal((ErrorCode.InvalidArgument, true), (refused.Code, refused.Message.Contains(named, StringComparison.Ordinal)));
        await BuyAsync(book, "tea");
        await EventuallyAsync(book, "thanks/tea", "bought 1 tea at 7 by shop one");
    }

    [Fact]
    public async Task Plugin_uses_the_services_that_its_host_shares()
    {
        using var folder = new PluginFolder();
        folder.Write(
            "shop", "1.0", Shop("one").Replace("(PriceList prices)", "(PriceList prices, Version shared)", StringComparison.Ordinal)
            .Replace("prices.Of(c.Item)", "shared.Major", StringComparison.Ordinal));
        var builder = Host.CreateApplicationBuilder();
        builder.Services.AddSingleton(new Version(42, 0));
        builder.AddDaybook(book => book.UseMemory().AddPlugins(folder.Root, o => o.SharedServices.Add(typeof(Version))));
        using var host = builder.Build();
        await host.StartAsync();
        await BuyAsync(host.Services.GetRequiredService<IDaybook>(), "tea");
        var bought = await host.Services.GetRequiredService<IEventStore>().ReadAsync(new StreamId("basket/tea")).FirstAsync();
        Assert.Contains("42", Encoding.UTF8.GetString(bought.Data.Span), StringComparison.Ordinal);
        await host.StopAsync();
    }

    private static async Task BuyAsync(IDaybook book, string item) => Assert.IsType<Outcome.Accepted>(
        await book.SendAsync("Buy", Encoding.UTF8.GetBytes($$"""{"item":"{{item}}"}"""), new CommandId(Guid.NewGuid())));

    private static Task EventuallyAsync(Book book, string stream, string text) => Wait.UntilAsync(
        async () => await book.Streams.ReadAsync(new StreamId(stream)).AnyAsync(e => Encoding.UTF8.GetString(e.Data.Span) == text), text);

    /// <summary>The reaction thanks for each purchase by an event of a plain stream, with what the read model has counted.</summary>
    private static string Shop(string name) => $$"""
        using System.Collections.Generic; using System.Linq; using System.Text; using System.Threading; using System.Threading.Tasks;
        using Daybook.Projections; using Daybook.Reactions; using Microsoft.Extensions.DependencyInjection;
        namespace Plugin;
        public sealed class Entry : IPlugin
        {
            public void Register(IPluginBuilder book)
            {
                book.Services.AddSingleton<PriceList>();
                book.AddHandlersFrom<Entry>().AddBehavior<Signing>().AddProjection<Sold, Sold.Item>().AddReaction<Thank>();
            }
        }
        public sealed class PriceList { public int Of(string item) => 7; }
        public sealed record Buy(string Item);
        public sealed record Donate;
        public sealed record Price(int Value);
        [EventType("shop.bought")] public sealed record Bought(int Price);
        public sealed record Basket(int Paid)
        {
            public static Basket Create(Bought e) => new(e.Price);
            public Basket Apply(Bought e) => new(Paid + e.Price);
        }
        public static class Handlers
        {
            public static Decision Handle(Buy c, [KeyedBy("Item")] Basket? basket, [Prepared] Price price) =>
                Decision.Emit(new Bought(price.Value));
            public static Decision Handle(Donate c, [FixedKey("gifts")] Basket? gifts) => Decision.Emit(new Bought(1));
        }
        public sealed class Prices(PriceList prices) : IPrepare<Buy, Price>
        {
            public ValueTask<Price> PrepareAsync(Buy c, CommandId id, CommandOptions options, CancellationToken token) =>
                new(new Price(prices.Of(c.Item)));
        }
        [Authorizes(false)]
        public sealed class Signing : ICommandBehavior
        {
            public ValueTask<Outcome> HandleAsync(
                object c, CommandId id, CommandOptions options, NextBehavior next, CancellationToken token) =>
                next(options.With("shop", "{{name}}"));
        }
        [Projection("sold")]
        public sealed class Sold : IDocumentProjection<Sold.Item>
        {
            public IEnumerable<string> KeysOf(ProjectedEvent e) => e.Body is Bought ? [e.Recorded.Stream.Value] : [];
            public Item Apply(string key, Item? item, ProjectedEvent e) => new((item?.Count ?? 0) + 1);
            public sealed record Item(int Count);
        }
        [Reaction("thank")]
        public sealed class Thank(IReadModel<Sold.Item> sold) : IReaction
        {
            public bool Concerns(ProjectedEvent e) => e.Body is Bought;
            public async ValueTask ReactAsync(ReactionContext context, CancellationToken token)
            {
                var recorded = context.Recorded;
                var (item, count) = (recorded.Stream.KeyAfter("basket"), (await sold.GetAsync(recorded.Stream.Value, token))?.Count);
                if (count != recorded.Version.Value)
                    throw new TimeoutException("The read model is not there yet.");
                var text = $"bought {count} {item} at {((Bought)context.Event).Price} by shop {recorded.Metadata.Headers!["shop"]}";
                await context.Book.Streams.AppendAsync(new StreamId($"thanks/{item}"), ExpectedVersion.Any,
                    new[] { new EventData("thanks", Encoding.UTF8.GetBytes(text)) }, context.Id.ToCommandId("thanks"), null, token);
            }
        }
        """;
}
