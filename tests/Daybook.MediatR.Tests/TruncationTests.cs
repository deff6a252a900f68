using Daybook.Hosting;
using MediatR;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;

namespace Daybook.MediatR.Tests;

public sealed class TruncationTests
{
    [Fact]
    public async Task J5_truncation_fails_neither_a_retry_nor_the_next_command()
    {
        using var host = Build();
        await host.StartAsync();
        var (mediator, book) = (host.Services.GetRequiredService<IMediator>(), host.Services.GetRequiredService<IDaybook>());
        foreach (var account in new[] { "ann", "bob", "eve" })
            await mediator.Send(new Open(account, 10));
        await mediator.Send(new Look("ann", "old"));
        await mediator.Send(new Transfer("bob", "eve", 2, "old"));
        await TruncateAsync(book);

        Assert.True(await mediator.Send(new Look("ann", "old")) is { Reason: null, Count: 0 });
        Assert.True(await mediator.Send(new Transfer("bob", "eve", 2, "old")) is { Reason: null, Count: 0 });
        Assert.Equal(1, (await mediator.Send(new Look("ann", "new"))).Count);
        Assert.Equal(2, (await mediator.Send(new Transfer("bob", "eve", 3, "new"))).Count);
        Assert.Equal(8, (await book.ReadAsync<Account>("ann")).State!.Balance);
        Assert.Equal(15, (await book.ReadAsync<Account>("eve")).State!.Balance);
        await host.StopAsync();
    }

    private static IHost Build()
    {
        var builder = Host.CreateApplicationBuilder();
        builder.Logging.ClearProviders();
        builder.Services.AddTransient<IMediator>(services => new Mediator(services))
            .AddTransient<IRequestHandler<Open, Decision>, OpenHandler>().AddTransient<IRequestHandler<Look, Decision>, LookHandler>()
            .AddTransient<IRequestHandler<Transfer, Decision>, TransferHandler>();
        builder.AddDaybook(book => book.UseMemory().AddMediatR(builder.Services)
            .Configure(o => (o.Partitions, o.LedgerBytes, o.RecoveryPointEvery, o.CommandWindow) = (1, 1 << 20, 1000, 1000)));
        return builder.Build();
    }

    /// <summary>Fills the first ledger with rejections, until it can be cut off.</summary>
    private static async Task TruncateAsync(IDaybook book)
    {
        var filler = new Open(new string('f', 100), 1);
        do
            await Task.WhenAll(Enumerable.Range(0, 1000).Select(_ => book.SendAsync(filler, new CommandId(Guid.NewGuid())).AsTask()));
        while (await book.TruncateAsync(default, new JournalOffset(long.MaxValue)) == default);
    }
}
