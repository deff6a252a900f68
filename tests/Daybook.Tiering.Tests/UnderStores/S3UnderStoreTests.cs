using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Daybook.Servers.Debian;
using Daybook.Servers.ObjectStores;
using Daybook.Tiering.S3;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.UnderStores;

/// <summary>A server with the interface of S3 that the tests of a class share.</summary>
public sealed class SharedS3() : SharedServer<ObjectServer>(() => ObjectServer.StartS3Async(Key, Key)), IAsyncLifetime
{
    /// <summary>Both the id and the secret of its user.</summary>
    internal const string Key = "keeper-of-tests";
}

public sealed class S3UnderStoreTests(SharedS3 shared) : ServiceUnderStoreTests, IClassFixture<SharedS3>
{
    private readonly string _bucket = $"b{Guid.NewGuid():N}";

    [SkippableFact(typeof(MissingToolException)), Soak]
    public Task Long_listing_is_complete() => RunAsync(nameof(Listing_is_complete_over_many_objects));

    /// <summary>Some services with the interface of S3 ignore the condition of a put.</summary>
    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Service_is_not_asked_to_replace_an_object()
    {
        var http = new InterceptedHttp();
        var store = Open(await PortAsync(), http);
        await store.PutAsync("a", new byte[] { 0 });
        http.Answer = (request, send) => request.Method == HttpMethod.Put ? throw new InvalidOperationException("a put") : send();
        await store.PutAsync("a", new byte[] { 0 });
        Assert.Equal(ErrorCode.VersionMismatch,
            (await Assert.ThrowsAsync<DaybookException>(() => store.PutAsync("a", new byte[] { 1 }).AsTask())).Code);
    }

    [SkippableTheory(typeof(MissingToolException)), Integration]
    [InlineData(HttpStatusCode.Forbidden, "SignatureDoesNotMatch", "No. Renew or correct the credentials.")]
    [InlineData(HttpStatusCode.BadRequest, "ExpiredToken", "No. Renew or correct the credentials.")]
    [InlineData(HttpStatusCode.Forbidden, "AccessDenied",
        "No. Grant these credentials permission to get, put, delete and list objects in the bucket.")]
    [InlineData(HttpStatusCode.Forbidden, "RequestTimeTooSkewed", "No. Correct this machine's clock.")]
    [InlineData(HttpStatusCode.Forbidden, "InvalidObjectState",
        "No. Restore the object from the archive, and make sure that no lifecycle rule archives others.")]
    [InlineData(HttpStatusCode.ServiceUnavailable, "SlowDown", "No. Try again later.")]
    [InlineData(HttpStatusCode.Conflict, "Other", "No.")]
    public Task Refusal_is_explained(HttpStatusCode status, string code, string expected) =>
        ExpectRefusalAsync(status, code, _ => { }, expected);

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Wrong_credentials_and_missing_bucket_are_named()
    {
        var port = await PortAsync();
        await ExpectErrorAsync(Under.S3(ClientOf(port, key: "WRONG"), _bucket), "Renew or correct the credentials.");
        await ExpectErrorAsync(Under.S3(ClientOf(port), "missing"),
            "The specified bucket does not exist. Create the bucket, or correct its name or the region.");
    }

    [SkippableFact]
    public void Missing_region_is_named()
    {
        Skip.If(FallbackRegionFactory.GetRegionEndpoint() is not null, "This machine has a region.");
        var failure = Assert.Throws<DaybookException>(() => Under.S3("attic"));
        Assert.Equal(ErrorCode.InvalidArgument, failure.Code);
        Assert.Equal("S3 bucket 'attic': No RegionEndpoint or ServiceURL configured. Set AWS_REGION, or pass a client.", failure.Message);
    }

    protected override async Task<int> PrepareAsync()
    {
        var port = (await shared.StartedAsync()).Port;
        await ClientOf(port).PutBucketAsync(_bucket);
        return port;
    }

    private protected override IUnderStore Open(int port, InterceptedHttp? http = null, TimeProvider? time = null) =>
        new S3UnderStore(ClientOf(port, http), _bucket) { Time = time ?? TimeProvider.System };

    internal static AmazonS3Client ClientOf(int port, InterceptedHttp? http = null, string key = SharedS3.Key) =>
        new(new BasicAWSCredentials(key, SharedS3.Key), new AmazonS3Config
    {
        ServiceURL = $"http://127.0.0.1:{port}", ForcePathStyle = true, HttpClientFactory = new Clients(http ?? new InterceptedHttp()),
    });

    private sealed class Clients(InterceptedHttp http) : HttpClientFactory
    {
        public override HttpClient CreateHttpClient(IClientConfig clientConfig) => new(http, disposeHandler: false);

        public override bool UseSDKHttpClientCaching(IClientConfig clientConfig) => false;
    }
}
