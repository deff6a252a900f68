using System.Net;
using System.Reflection;
using Daybook.Hosting;
using Daybook.Orleans.Partitions;
using Daybook.Orleans.Replicas;
using Daybook.Orleans.Supervision;
using Daybook.Postgres;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Testing;
using Daybook.Testing.Time;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Replicas;

/// <summary>A test's clock drives the book of a replica, while its cluster runs in real time.</summary>
public sealed class TestClockTests(ITestOutputHelper output) : ClusterTest(output)
{
    private readonly ManualTime _time = new();

    [Theory, InlineData(false, 15), InlineData(true, 15), InlineData(false, 60 * 24)]
    public async Task Timer_is_sent_when_the_test_advances_the_clock(bool spreads, int minutes)
    {
        await using var replicas = NewReplicas();
        var book = BookOf(await replicas.AddAsync(spreads, UseTestClock));

        await ExpiresAsync(book, TimeSpan.FromMinutes(minutes));
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Host_of_the_template_sends_its_timers_on_PostgreSQL_even_after_a_restart()
    {
        await using var postgres = await PostgresServer.StartAsync(new() { Fsync = true });
        for (var start = 0; start < 2; start++)
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            UseTestClock(builder.Services);
            builder.AddDaybook(book => book.OnReplicas(options => options.Address = IPAddress.Loopback)
                .UsePostgres(postgres.ConnectionString).AddHandlers(typeof(SeatHandlers)).AddTimers());
            using var host = builder.Build();
            await host.StartAsync().WaitAsync(Wait.Limit);

            await ExpiresAsync(BookOf(host), TimeSpan.FromMinutes(15));

            await host.StopAsync().WaitAsync(Wait.Limit);
        }
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Replicas_join_forward_and_hand_over_while_the_clock_stands_still(bool spreads)
    {
        await using var replicas = NewReplicas();
        var first = await replicas.AddAsync(spreads, UseTestClock);
        await MemoryReplicas.OwnsAllAsync(first);
        var second = await replicas.AddAsync(spreads, UseTestClock);

        await ExpiresAsync(BookOf(second), TimeSpan.FromMinutes(15)).WaitAsync(Wait.Limit);
        Assert.Equal(2, (await replicas.MembersAsync()).Living.Count());

        await replicas.RemoveAsync(first).WaitAsync(Wait.Limit);
        await ExpiresAsync(BookOf(second), TimeSpan.FromMinutes(15)).WaitAsync(Wait.Limit);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Services_of_the_cluster_ask_for_its_clock(bool spreads)
    {
        await using var replicas = NewReplicas();
        Type[] registered = [];
        var host = await replicas.AddAsync(spreads, services => registered = [.. services.Select(each => each.ServiceType).Distinct()]);

        var takers =
            from type in registered
            where type == typeof(ILifecycleParticipant<ISiloLifecycle>) || type == typeof(IHostedService) || IsOurs(type)
            from service in host.Services.GetServices(type)
            where IsOurs(service.GetType())
            from parameter in service.GetType().GetConstructors().SelectMany(constructor => constructor.GetParameters())
            where parameter.ParameterType == typeof(TimeProvider)
            select (service.GetType(), parameter.IsDefined(typeof(ClusterClockAttribute)));

        Assert.Contains((typeof(ReplicaJoin), true), takers);
        Assert.All(takers.Where(taker => taker.Item1 != typeof(SiloPartitions)), // it passes the host's clock on to grains
            taker => Assert.True(taker.Item2, $"Mark the clock of {taker.Item1.Name} with [ClusterClock]."));

        static bool IsOurs(Type type) => type.Assembly == typeof(ReplicaJoin).Assembly && !type.ContainsGenericParameters;
    }

    [Fact]
    public async Task Grains_keep_the_clock_of_the_test_and_the_application_can_choose_that_of_an_area()
    {
        await using var replicas = NewReplicas();
        var host = await replicas.AddAsync(spreads: false, services => UseTestClock(
            services.AddKeyedSingleton<TimeProvider>(TimeProviderNames.GrainDirectory, _time)));

        Assert.Same(_time, host.Services.GetRequiredService<IGrainRuntime>().TimeProvider);
        Assert.Same(_time, host.Services.GetRequiredKeyedService<TimeProvider>(TimeProviderNames.GrainDirectory));
        Assert.Same(TimeProvider.System, host.Services.GetRequiredKeyedService<TimeProvider>(TimeProviderNames.SystemTimers));
    }

    private static MemoryReplicas NewReplicas() => new() { Register = book => book.AddHandlers(typeof(SeatHandlers)).AddTimers() };

    private static IDaybook BookOf(IHost host) => host.Services.GetRequiredService<IDaybook>();

    private void UseTestClock(IServiceCollection services) => services.AddSingleton<TimeProvider>(_time);

    private async Task ExpiresAsync(IDaybook book, TimeSpan after)
    {
        await book.SendAsync(new HoldSeat("17", after), new CommandId(Guid.NewGuid())).AsTask().WaitAsync(Wait.Limit);
        Assert.False((await book.ReadAsync<Seat>("17")).State!.IsFree);

        await Task.Run(() => _time.Advance(after)).WaitAsync(Wait.Limit);
        await book.WaitUntilSettledAsync(Wait.Limit);

        Assert.True((await book.ReadAsync<Seat>("17")).State!.IsFree);
    }

    [EventType("clock.seat-changed")]
    internal sealed record SeatChanged(bool IsFree);

    internal sealed record Seat(bool IsFree)
    {
        public static Seat Create(SeatChanged e) => new(e.IsFree);

        public Seat Apply(SeatChanged e) => this with { IsFree = e.IsFree };
    }

    internal sealed record HoldSeat(string Seat, TimeSpan For);

    internal sealed record FreeSeat(string Seat);

    internal static class SeatHandlers
    {
        public static Decision Handle(HoldSeat c, Seat? seat, CommandContext context) =>
            Decision.Emit(new SeatChanged(false)).Schedule(new FreeSeat(c.Seat), context.Time + c.For, "expiry");

        public static Decision Handle(FreeSeat c, Seat seat) => Decision.Emit(new SeatChanged(true));
    }
}
