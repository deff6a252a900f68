using System.Net;
using System.Net.Sockets;
using Daybook.Core.Consumers;
using Daybook.Core.Features;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Connections.Features;
using Microsoft.AspNetCore.Hosting;
using Microsoft.Extensions.Logging;
using Xunit.Abstractions;

namespace Daybook.Hosting.Tests.Consumers;

/// <summary>It measures the heap, so no other test may run meanwhile.</summary>
[CollectionDefinition(nameof(StalledReaderTests), DisableParallelization = true), Collection(nameof(StalledReaderTests))]
public sealed class StalledReaderTests(ITestOutputHelper output)
{
    private const int Streams = 2000;

    private static readonly Subject s_none = new(ConsumerKind.Reader, null, null);

    [Fact, Integration]
    public async Task Stalled_stream_holds_nothing_and_continues_without_a_gap_or_a_repetition()
    {
        await using var bed = await ConsumerBed.StartAsync("http");
        string[] texts = ["before", Witness.Hold, "after", "end"];
        foreach (var text in texts)
            await bed.WriteAsync(text);
        await bed.HeldAsync();

        await Wait.UntilAsync(() => BytesOf(bed, "readers") + BytesOf(bed, "event-streams") == 0, "its memory was released");
        bed.Witness.Release();

        await bed.SeenAsync("end");
        Assert.Equal(texts, bed.Seen);
    }

    [Fact, Integration]
    public async Task New_stream_gets_429_while_there_is_no_memory()
    {
        await using var bed = await new ConsumerBed(s_none, null).RestartAsync();
        using var client = new HttpClient();
        using var first = await client.GetAsync(bed.Events, HttpCompletionOption.ResponseHeadersRead);
        var account = bed.Book.Engine.Plan.Account;

        using (account.Holder("readers").Take(account.WorkingBytes, 0))
        {
            using var refused = await client.GetAsync(bed.Events, HttpCompletionOption.ResponseHeadersRead);
            Assert.Equal((HttpStatusCode.TooManyRequests, true), (refused.StatusCode, refused.Headers.RetryAfter is not null));
        }

        using var later = await client.GetAsync(bed.Events, HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.OK, later.StatusCode);
    }

    [Fact, Integration]
    public async Task Stream_that_resumes_before_expired_events_gets_410_unless_it_skips_them()
    {
        await using var bed = await ConsumerBed.StartAsync("http", book => book.WithRetention(r => r.Category<Note>(Retention.Last(1))));
        foreach (var text in (string[])["before", Witness.Hold, "new"])
            await bed.WriteAsync(text);
        await bed.HeldAsync();
        var position = bed.Witness.Position; // after the restart, the consumer may connect only when the events have expired
        await bed.RestartAsync();
        await bed.Book.Expiry!.WorkAsync(rests: false, default);

        await bed.RestartAsync();

        using var client = new HttpClient();
        using var refused = await client.GetAsync(new Uri(bed.Events, $"whole?after={position}"), HttpCompletionOption.ResponseHeadersRead);
        Assert.Equal(HttpStatusCode.Gone, refused.StatusCode);
        await bed.SeenAsync("new");
        Assert.Equal(["before", "new"], bed.Seen);
    }

    [Fact, Soak]
    public async Task Heap_stays_within_the_budget_with_2000_stalled_streams_and_200_subscriptions_that_catch_up()
    {
        const long Budget = 128 << 20;
        var kestrel = await MeasureKestrelAsync();
        await using var bed = await new ConsumerBed(s_none, book => book.Configure(o => (o.Partitions, o.MemoryBudget) = (8, Budget)))
            .RestartAsync();
        for (var round = 0; round < 16; round++)
            await bed.WriteManyAsync(500, "large", padding: 2000);
        var (before, clients, got) = (GC.GetTotalMemory(true), new List<Socket>(), new int[200]);
        while (clients.Count < Streams)
            clients.AddRange((await Task.WhenAll(Enumerable.Range(0, 20).Select(_ => TryStallAsync(bed.Events)))).OfType<Socket>());
        await Wait.UntilAsync(() => BytesOf(bed, "event-streams") == 0, "all streams had stalled");
        var stalled = GC.GetTotalMemory(true);

        var reading = Task.WhenAll(got.Select((_, i) => bed.Book.Streams.SubscribeAsync($"s{i}").AnyAsync(async (next, stop) =>
        {
            Assert.NotNull(next.Recorded);
            await (++got[i] < 50 ? Task.CompletedTask : Task.Delay(Timeout.Infinite, stop));
            return false;
        }, bed.Witness.Stopping).AsTask()));
        await Wait.UntilAsync(() => got.All(count => count == 50), "all subscriptions were in the middle of their backlog");
        var heap = GC.GetTotalMemory(true);

        clients.ForEach(client => client.Dispose());
        await bed.StopConsumerAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => reading);
        output.WriteLine($"Heap: {before >> 20} MiB before, {stalled >> 20} with streams, {heap >> 20} with subscriptions too");
        output.WriteLine($"Kestrel alone: {kestrel >> 20} MiB");
        Assert.InRange(heap - kestrel, 0, Budget + (64 << 20));
        Assert.InRange((stalled - before - kestrel) / clients.Count, long.MinValue, 24 << 10);
    }

    /// <summary>What as many stalled responses add to the heap of a server without a book.</summary>
    private static async Task<long> MeasureKestrelAsync()
    {
        var (builder, clients, chunk) = (WebApplication.CreateSlimBuilder(), new List<Socket>(), new byte[2200]);
        builder.WebHost.UseUrls("http://127.0.0.1:0");
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(options => options.Limits.MinResponseDataRate = null);
        await using var app = builder.Build();
        var (blocked, writes, seen) = (0, 0, -1);
        app.MapGet("/daybook/events", async context =>
        {
            context.Features.Get<IConnectionSocketFeature>()!.Socket.SendBufferSize = 4096;
            for (; !context.RequestAborted.IsCancellationRequested; Interlocked.Increment(ref writes))
            {
                var writing = context.Response.Body.WriteAsync(chunk, context.RequestAborted);
                Interlocked.Increment(ref blocked);
                await writing;
                Interlocked.Decrement(ref blocked);
                await Task.Yield(); // after an abort, writes succeed at once, and the token needs a pool thread
            }
        });
        await app.StartAsync();
        var before = GC.GetTotalMemory(true);
        while (clients.Count < Streams)
            clients.Add((await TryStallAsync(new Uri(app.Urls.First())))!);
        await Wait.UntilAsync(() => blocked == Streams && Interlocked.Exchange(ref seen, writes) == writes, "all responses had stalled");
        var share = GC.GetTotalMemory(true) - before;
        clients.ForEach(client => client.Dispose());
        await app.StopAsync();
        return share;
    }

    private static long BytesOf(ConsumerBed bed, string holder) => bed.Book.Engine.Plan.Account.Holder(holder).Bytes;

    /// <returns>Null after a 429.</returns>
    private static async Task<Socket?> TryStallAsync(Uri events)
    {
        var (client, status) = (new Socket(SocketType.Stream, ProtocolType.Tcp) { ReceiveBufferSize = 4096 }, new byte[12]);
        await client.ConnectAsync(IPAddress.Loopback, events.Port);
        await client.SendAsync("GET /daybook/events HTTP/1.1\r\nHost: localhost\r\n\r\n"u8.ToArray());
        await client.ReceiveAsync(status);
        if (status.AsSpan().EndsWith("200"u8))
            return client;
        client.Dispose();
        return null;
    }
}
