using System.Net;
using Daybook.Servers.Debian;
using Daybook.Servers.Network;
using Daybook.Testing.Compliance;
using Daybook.Testing.Faults;
using Daybook.Testing.Time;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.UnderStores;

/// <summary>What every under-store in a service must do, on a real server and with what networks and services do wrong.</summary>
[Integration]
public abstract class ServiceUnderStoreTests : UnderStoreCompliance
{
    private static readonly byte[] s_content = [.. Enumerable.Range(0, 3_000_000).Select(i => (byte)(i * 7 / 3))];

    private int? _port;

    /// <summary>The long listing takes seconds, so each service chooses its tier.</summary>
    public static TheoryData<string> Statements =>
        [.. StatementsOf<UnderStoreCompliance>().Where(statement => statement != nameof(Listing_is_complete_over_many_objects))];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Statements))]
    public Task Holds(string statement) => RunAsync(statement);

    [SkippableFact(typeof(MissingToolException))]
    public async Task Ledger_moves_there_and_is_read_from_there()
    {
        var attic = new Attic { Under = new FaultyUnderStore(await OpenStoreAsync()) };
        var ledger = await attic.MoveAsync(entries: 250);
        await using var tiers = attic.Open();
        await Attic.ExpectAsync(tiers, ledger, entries: 250);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Upload_that_is_cut_is_repeated()
    {
        await using var proxy = FaultProxy.Start(await PortAsync());
        var store = Open(proxy.Port);
        proxy.DropAfter(ProxyDirection.ToServer, 1_000_000);
        await store.PutAsync("a", s_content);
        Assert.True(proxy.Accepted > 1);
        await ExpectContentAsync(store);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Download_that_is_cut_is_repeated()
    {
        await using var proxy = FaultProxy.Start(await PortAsync());
        var store = Open(proxy.Port);
        await store.PutAsync("a", s_content);
        var before = proxy.Accepted;
        proxy.DropAfter(ProxyDirection.ToClient, 1_000_000);
        await ExpectContentAsync(store);
        Assert.True(proxy.Accepted > before);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Service_that_does_not_answer_is_not_waited_for_longer_than_the_timeout()
    {
        await using var proxy = FaultProxy.Start(await PortAsync());
        var time = new ManualTime();
        var store = Open(proxy.Port, time: time);
        proxy.Hold(ProxyDirection.ToClient);
        var put = store.PutAsync("a", s_content).AsTask();
        await Wait.UntilAsync(() => proxy.BytesPassed(ProxyDirection.ToServer) > 0, "the request had left");
        time.Advance(TimeSpan.FromSeconds(100));
        var failure = await Assert.ThrowsAsync<DaybookException>(() => put);
        Assert.Equal($"Object 'a' in {store.Place} could not be reached: There was no response within 100 s.", failure.Message);
        Assert.True(failure.IsTransient);

        proxy.Release(ProxyDirection.ToClient);
        await store.PutAsync("a", s_content);
        await ExpectContentAsync(store);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Call_ends_when_it_is_cancelled()
    {
        await using var proxy = FaultProxy.Start(await PortAsync());
        var store = Open(proxy.Port);
        await store.PutAsync("a", s_content);
        proxy.Hold(ProxyDirection.ToClient);
        using var cancelled = new CancellationTokenSource();
        var read = store.ReadAsync("a", 0, new byte[10], cancelled.Token).AsTask();
        await cancelled.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => read);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Busy_service_is_asked_again()
    {
        var (http, refused) = (new InterceptedHttp(), 0);
        var store = Open(await PortAsync(), http);
        http.Answer = (_, send) =>
            refused++ % 2 == 0 ? Task.FromResult(new HttpResponseMessage(HttpStatusCode.ServiceUnavailable)) : send();
        await store.PutAsync("a", s_content);
        await ExpectContentAsync(store);
        Assert.True(refused > 2);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Upload_whose_answer_was_lost_is_no_conflict()
    {
        var (http, lost) = (new InterceptedHttp(), 0);
        var store = Open(await PortAsync(), http);
        http.Answer = async (request, send) =>
        {
            var answer = await send();
            return request.Method == HttpMethod.Put && lost++ == 0 ? new HttpResponseMessage(HttpStatusCode.InternalServerError) : answer;
        };
        await store.PutAsync("a", s_content);
        Assert.Equal(2, lost);
        await ExpectContentAsync(store);
    }

    /// <summary>Both have found the name free before either writes.</summary>
    [SkippableTheory(typeof(MissingToolException))]
    [InlineData(1, 1)]
    [InlineData(0, 2)]
    public async Task Service_decides_between_two_writers(byte other, int expected)
    {
        var (http, ready, arrived) = (new InterceptedHttp(), new TaskCompletionSource(), 0);
        var port = await PortAsync();
        http.Answer = async (request, send) =>
        {
            if (request.Method == HttpMethod.Put && Interlocked.Increment(ref arrived) == 2)
                ready.SetResult();
            await (request.Method == HttpMethod.Put ? ready.Task : Task.CompletedTask);
            return await send();
        };
        byte[][] contents = [[0], [other]];
        var failures = await Task.WhenAll(contents.Select(content =>
            Record.ExceptionAsync(() => Open(port, http).PutAsync("a", content).AsTask())));
        Assert.Equal(expected, failures.Count(failure => failure is null));
        Assert.All(failures.OfType<Exception>(), failure => Assert.Equal(ErrorCode.VersionMismatch, ((DaybookException)failure).Code));
        var read = new byte[1];
        await Open(port).ReadAsync("a", 0, read);
        Assert.Equal(contents[Array.IndexOf(failures, null)], read);
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Service_that_is_away_is_named()
    {
        await using var proxy = FaultProxy.Start(await PortAsync());
        await proxy.RefuseConnectionsAsync();
        var store = Open(proxy.Port);
        var failure = await Assert.ThrowsAsync<DaybookException>(() => store.ReadAsync("a", 0, new byte[1]).AsTask());
        Assert.Equal($"Object 'a' in {store.Place} could not be reached: Connection refused (127.0.0.1:{proxy.Port})", failure.Message);
        Assert.Equal(ErrorCode.Unavailable, failure.Code);
    }

    protected override async ValueTask<IUnderStore> OpenStoreAsync() => Open(await PortAsync());

    protected override async ValueTask<IUnderStore?> RestartAsync(IUnderStore store) => await OpenStoreAsync();

    /// <summary>Starts the server, and makes the place of this test in it.</summary>
    /// <returns>The port.</returns>
    protected abstract Task<int> PrepareAsync();

    /// <summary>Opens the place of this test.</summary>
    private protected abstract IUnderStore Open(int port, InterceptedHttp? http = null, TimeProvider? time = null);

    /// <summary>Has the service refuse every request, and expects an error with the given text.</summary>
    private protected async Task ExpectRefusalAsync(HttpStatusCode status, string code, Action<HttpResponseMessage> complete,
        string expected)
    {
        var http = new InterceptedHttp();
        var store = Open(await PortAsync(), http);
        http.Answer = (_, _) =>
        {
            var answer = new HttpResponseMessage(
                status) { Content = new StringContent($"<Error><Code>{code}</Code><Message>No.</Message></Error>", null,
                    "application/xml") };
            complete(answer);
            return Task.FromResult(answer);
        };
        await ExpectErrorAsync(store, expected);
    }

    private protected static async Task ExpectErrorAsync(IUnderStore store, string expected)
    {
        Func<Task>[] calls =
        [
            () => store.PutAsync("a", s_content).AsTask(), () => store.ReadAsync("a", 0, new byte[10]).AsTask(),
            () => store.ListAsync("a").ToListAsync().AsTask(),
        ];
        foreach (var call in calls)
        {
            var failure = await Assert.ThrowsAsync<DaybookException>(call);
            Assert.Equal(ErrorCode.Unavailable, failure.Code);
            Assert.StartsWith("Object 'a", failure.Message, StringComparison.Ordinal);
            Assert.Contains(store.Place, failure.Message, StringComparison.Ordinal);
            Assert.EndsWith(expected, failure.Message, StringComparison.Ordinal);
        }
    }

    private protected async Task<int> PortAsync() => _port ??= await PrepareAsync();

    private static async Task ExpectContentAsync(IUnderStore store)
    {
        var read = new byte[s_content.Length + 1];
        Assert.Equal(s_content.Length, await store.ReadAsync("a", 0, read));
        Assert.True(s_content.AsSpan().SequenceEqual(read.AsSpan(0, s_content.Length)));
    }
}
