using Daybook.Embedded;
using Daybook.Embedded.Tests.Truncation;
using Daybook.Hosting;
using Daybook.Tiering.Tests.Support;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.Tiering.Tests.Copies;

/// <summary>A copy of a book with a pending timer has no effects until an operator turns them on, and then has all of them.</summary>
[Slow]
public sealed class SideEffectsOffTests : IAsyncLifetime
{
    private const string Remedy = "Run 'daybook side-effects on'";
    private readonly CopiedBooks _books = new();
    private readonly SkippingTime _time = new();
    private Outside _outside = new();

    public async Task InitializeAsync()
    {
        await using (var book = await OpenAsync(_books.Plain("production")))
        {
            await book.SendAsync(new Fill("one", 1), new CommandId(Guid.NewGuid()));
            var set = await book.SendAsync(new Drip("one", 100, _time.GetUtcNow().AddDays(1)), new CommandId(Guid.NewGuid()));
            foreach (var name in (string[])["mailing", "calling", "broker"])
                await book.Projections.WaitForAsync($"reaction:{name}", Assert.IsType<Outcome.Accepted>(set).Position);
            await book.BackUpAsync(_books.Backups);
        }
        _outside = new();
        _time.Skip(TimeSpan.FromDays(2));
    }

    [Theory]
    [InlineData("separate")]
    [InlineData("restore")]
    [InlineData("clone")]
    public async Task Nothing_happens_across_restarts_and_nothing_is_lost(string how)
    {
        if (how == "separate")
            await SeparateAsync();
        else
            await Staging().RestoreAsync(_books.Backups, new() { SharesLedgers = how == "clone" });
        await using (var first = await OpenAsync(Staging()))
        {
            await CopiedBooks.FillAsync(first, 1, by: 10);
            await ExpectOffAsync(first);
        }

        await using var book = await OpenAsync(Staging());
        await ExpectOffAsync(book);
        await book.Admin.TurnOnSideEffectsAsync();
        await Wait.UntilAsync(() => _outside.Effects.Count >= 6, "the effects have caught up");
        Assert.Equal(["call 10", "call 100", "mail 10", "mail 100", "message 10", "message 100"], _outside.Effects.Order());
        Assert.False(await book.Admin.AreSideEffectsOffAsync());
    }

    [Theory]
    [InlineData("restore")]
    [InlineData("promote")]
    [InlineData("repartition")]
    public async Task Copies_of_the_copy_stay_off(string how)
    {
        await SeparateAsync();
        var (next, backups) = (_books.Plain("next"), Under.Folder(_books.Folder["other backups"]));
        await using (var book = await OpenAsync(Staging()))
        {
            await (how switch
            {
                "promote" => book.PromoteAsync(next).AsTask(),
                "repartition" => book.RepartitionAsync(next, 2).AsTask(),
                _ => book.BackUpAsync(backups).AsTask(),
            });
        }
        if (how == "restore")
            await next.RestoreAsync(backups);

        await using var copy = await OpenAsync(_books.Plain("next").Configure(o => o.Partitions = how == "repartition" ? 2 : 1));
        await ExpectOffAsync(copy);
    }

    [Fact]
    public async Task Log_and_health_name_the_command_and_readiness_stays_green()
    {
        await SeparateAsync();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Logging.AddProvider(_books.Log);
        builder.Services.AddSingleton(_outside);
        builder.AddDaybook(book => _outside.AddTo(book.UseEmbedded(_books.Folder["staging"]).AddHandlers(typeof(JarHandlers))
            .Configure(o => o.Partitions = 1)));
        using var host = builder.Build();
        await host.StartAsync();
        await host.Services.GetRequiredService<IBookStatus>().ReadyAsync();

        var checks = (await host.Services.GetRequiredService<HealthCheckService>().CheckHealthAsync()).Entries;
        var (name, degraded) = Assert.Single(checks, check => check.Value.Status != HealthStatus.Healthy);
        Assert.Equal(("daybook-progress", HealthStatus.Degraded), (name, degraded.Status));
        Assert.Contains(Remedy, (string)Assert.Single(degraded.Data).Value, StringComparison.Ordinal);
        await Wait.UntilAsync(() => _books.Log.Lines.Any(line => line.Contains(Remedy, StringComparison.Ordinal)), "it is logged");
        await host.StopAsync();
    }

    [Fact]
    public async Task Restored_book_without_side_effects_has_nothing_to_report()
    {
        var backups = Under.Folder(_books.Folder["other backups"]);
        await using (var plain = await _books.Plain("plain").OpenAsync())
            await plain.BackUpAsync(backups);
        await _books.Plain("next").RestoreAsync(backups);

        await using var book = await _books.Plain("next").OpenAsync(logging: _books.Log);
        await book.IdleAsync();

        Assert.True(await book.Admin.AreSideEffectsOffAsync());
        Assert.DoesNotContain(_books.Log.Lines, line => line.Contains(Remedy, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Copied_folder_does_nothing_until_it_is_declared_and_its_original_is_not_asked()
    {
        _books.Copy("production", "staging");

        var refusal = await Assert.ThrowsAsync<DaybookException>(async () => await OpenAsync(Staging()));

        Assert.Contains($"FolderCopy.AdoptAsync(@\"{_books.Folder["staging"]}\")", refusal.Message, StringComparison.Ordinal);
        Assert.Empty(_outside.Effects);
        await (await OpenAsync(_books.Plain("production"))).DisposeAsync();
    }

    [Theory, InlineData("adopt"), InlineData("rename"), InlineData("promote"), InlineData("repartition")]
    public async Task Book_that_has_moved_runs_its_side_effects(string how)
    {
        var next = _books.Plain("next").Configure(o => o.Partitions = how == "repartition" ? 2 : 1);
        if (how == "adopt")
        {
            _books.Copy("production", "next");
            await FolderCopy.AdoptAsync(_books.Folder["next"]);
        }
        else if (how == "rename")
        {
            Directory.Move(_books.Folder["production"], _books.Folder["next"]);
        }
        else
        {
            await using var old = await OpenAsync(_books.Plain("production"));
            await (how == "promote" ? old.PromoteAsync(_books.Plain("next")) : old.RepartitionAsync(_books.Plain("next"), 2));
        }

        await using var book = await OpenAsync(next);
        await CopiedBooks.FillAsync(book, 1, by: 10);

        await Wait.UntilAsync(() => _outside.Effects.Contains("mail 10"), "the reaction runs");
    }

    [Fact]
    public async Task Truncating_waiting_and_replaying_are_refused()
    {
        await SeparateAsync();
        await using var book = await OpenAsync(Staging());
        await CopiedBooks.FillAsync(book, 2100);

        Func<Task>[] refused =
        [
            () => JarBooks.TruncateAsync(book),
            () => book.Projections.WaitForAsync("reaction:calling", new Position(default, new JournalOffset(2000))).AsTask(),
        ];
        foreach (var call in refused)
            Assert.Contains(Remedy, (await Assert.ThrowsAsync<DaybookException>(call)).Message, StringComparison.Ordinal);
        Assert.Contains(
            Remedy, Assert.Throws<DaybookException>(() => book.Running.ReplayTargetOf("mailing")).Message, StringComparison.Ordinal);
    }

    public Task DisposeAsync()
    {
        _books.Dispose();
        return Task.CompletedTask;
    }

    private Task SeparateAsync()
    {
        _books.Copy("production", "staging");
        return FolderCopy.SeparateAsync(_books.Folder["staging"]);
    }

    private DaybookBuilder Staging() => _books.Plain("staging").WithTiers(t => t.Offload(_books.Backups));

    private ValueTask<Book> OpenAsync(DaybookBuilder builder) =>
        _outside.AddTo(builder).OpenAsync(new ServiceCollection().AddSingleton(_outside).BuildServiceProvider(), _time);

    private async Task ExpectOffAsync(Book book)
    {
        Assert.True(await book.Admin.AreSideEffectsOffAsync());
        var reactions = book.Projections.Status.Where(status => status.Projection.Name.StartsWith("reaction:", StringComparison.Ordinal));
        Assert.NotEmpty(reactions);
        Assert.All(reactions, status => Assert.Contains(Remedy, status.Error, StringComparison.Ordinal));
        Assert.InRange((await book.ReadAsync<Jar>("one")).State!.Amount, 1, 11);
        Assert.Equal((0, 0), (_outside.Effects.Count, _outside.Claims));
    }
}
