using Daybook.Hosting.Tests.Settling;
using Daybook.Testing;
using Microsoft.Extensions.DependencyInjection;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Replicas;

public sealed class SettlingTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Theory, InlineData(false), InlineData(true)]
    public async Task Replica_waits_for_the_reactions_of_other_replicas_and_reports_one_that_is_parked(bool spreads)
    {
        var track = new Track();
        await using var replicas = new MemoryReplicas { Register = book => book.AddHandlers(typeof(RelayHandlers)).AddReaction<Running>() };
        var first = await replicas.AddAsync(spreads, services => services.AddSingleton(track));
        await MemoryReplicas.OwnsAllAsync(first);
        var book = (await replicas.AddAsync(spreads, services => services.AddSingleton(track))).Services.GetRequiredService<IDaybook>();

        await book.SendAsync(new Pass(0, 1, Left: 20), CommandId.From("relay", "first"));
        await book.WaitUntilSettledAsync(Wait.Limit);
        Assert.NotNull((await book.ReadAsync<Runner>(21)).State);

        track.Trouble = new InvalidOperationException("dropped the baton");
        await book.SendAsync(new Pass(0, 1, Left: 1), CommandId.From("relay", "second"));
        var error = await Assert.ThrowsAsync<DaybookException>(() => book.WaitUntilSettledAsync(Wait.Limit));
        Assert.Equal(ErrorCode.PoisonEvent, error.Code);
        Assert.Contains("dropped the baton", error.Message, StringComparison.Ordinal);
    }
}
