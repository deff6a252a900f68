using System.Text.Json;
using Daybook.BookKeeper;
using Daybook.Orleans.Tests.Partitions;
using Microsoft.Extensions.DependencyInjection;
using Orleans.Serialization;
using Xunit.Abstractions;

namespace Daybook.Orleans.Tests.Grains;

/// <summary>Throws one of the <see cref="SampleErrors"/>.</summary>
public interface IThrowingGrain : IGrainWithIntegerKey
{
    Task ThrowAsync(int type);
}

public sealed class ErrorsOfGrainsTests(ITestOutputHelper output) : ClusterTest(output)
{
    [Fact, Soak]
    public async Task Every_exception_of_every_package_reaches_the_caller_of_a_grain()
    {
        await using var cluster = await MemoryCluster.StartAsync(silos: 1);
        var grain = (await cluster.ConnectAsync()).Services.GetRequiredService<IGrainFactory>().GetGrain<IThrowingGrain>(0);
        Assert.Contains(typeof(BookKeeperException), SampleErrors.Types);

        foreach (var (number, type) in SampleErrors.Types.Index())
        {
            var (thrown, caught) = (SampleErrors.Of(type), await Assert.ThrowsAnyAsync<Exception>(() => grain.ThrowAsync(number)));

            Assert.EndsWith(thrown.Message, caught.Message, StringComparison.Ordinal);
            Assert.EndsWith(thrown.InnerException?.Message ?? "", caught.InnerException?.Message ?? "", StringComparison.Ordinal);
            Assert.Equal((thrown as DaybookException)?.Code, (caught as DaybookException)?.Code);
            Assert.Contains(nameof(ThrowingGrain), caught.StackTrace, StringComparison.Ordinal);
            if (type.IsPublic)
                Assert.Equal((type, MembersOf(thrown)), (caught.GetType(), MembersOf(caught)));
        }
    }

    [Fact]
    public void Process_that_only_references_the_package_serializes_errors_of_the_store()
    {
        using var services = new ServiceCollection().AddSerializer(builder => builder.AddAssembly(typeof(LedgerGrain).Assembly))
            .BuildServiceProvider();
        var serializer = services.GetRequiredService<Serializer>();
        var thrown = new BookKeeperException(BookKeeperError.NotEnoughBookies, "two are down", new LedgerId(7));

        var bytes = serializer.SerializeToArray<Exception>(new InvalidOperationException("outer", thrown));
        var read = serializer.Deserialize<Exception>(bytes);

        var inner = Assert.IsType<BookKeeperException>(read!.InnerException);
        Assert.Equal((BookKeeperError.NotEnoughBookies, new LedgerId(7), true), (inner.Error, inner.Ledger, inner.IsTransient));
    }

    private static string MembersOf(Exception error) => string.Join('\n', error.GetType().GetProperties()
        .Where(property => typeof(Exception).GetProperty(property.Name) is null)
        .Select(property => property.GetValue(error) is var value && value is ValueType ? $"{value}" : JsonSerializer.Serialize(value)));
}

internal sealed class ThrowingGrain : Grain, IThrowingGrain
{
    public Task ThrowAsync(int type) => throw SampleErrors.Of(SampleErrors.Types[type]);
}
