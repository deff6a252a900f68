using System.Net;
using Azure.Core.Pipeline;
using Azure.Storage.Blobs;
using Daybook.Servers.Debian;
using Daybook.Servers.ObjectStores;
using Daybook.Tiering.Azure;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.UnderStores;

/// <summary>A server with the interface of Azure Blob Storage that the tests of a class share.</summary>
public sealed class SharedAzurite() : SharedServer<ObjectServer>(() => ObjectServer.StartAzuriteAsync(Account, Key)), IAsyncLifetime
{
    internal const string Account = "daybook";

    internal static string Key { get; } = Convert.ToBase64String("the key of a test account"u8);
}

public sealed class AzureBlobUnderStoreTests(SharedAzurite shared) : ServiceUnderStoreTests, IClassFixture<SharedAzurite>
{
    private readonly string _container = $"c{Guid.NewGuid():N}";

    [SkippableFact(typeof(MissingToolException)), Soak]
    public Task Long_listing_is_complete() => RunAsync(nameof(Listing_is_complete_over_many_objects));

    [SkippableTheory(typeof(MissingToolException)), Integration]
    [InlineData(HttpStatusCode.Forbidden, "AuthenticationFailed", "Renew or correct the credentials, or correct this machine's clock.")]
    [InlineData(HttpStatusCode.Forbidden, "AuthorizationPermissionMismatch",
        "Grant these credentials permission to read, write, delete and list blobs in the container.")]
    [InlineData(HttpStatusCode.Conflict, "BlobArchived",
        "Restore the object from the archive, and make sure that no lifecycle rule archives others.")]
    [InlineData(HttpStatusCode.ServiceUnavailable, "ServerBusy", "Try again later.")]
    [InlineData(HttpStatusCode.Conflict, "Other", "No.")]
    public Task Refusal_is_explained(HttpStatusCode status, string code, string expected) =>
        ExpectRefusalAsync(status, code, answer => answer.Headers.Add("x-ms-error-code", code), expected);

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Wrong_credentials_and_missing_container_are_named()
    {
        var port = await PortAsync();
        var wrong = Convert.ToBase64String("another key"u8);
        await ExpectErrorAsync(Under.AzureBlobs(ContainerOf(port, _container, key: wrong)),
            "Grant these credentials permission to read, write, delete and list blobs in the container.");
        await ExpectErrorAsync(Under.AzureBlobs(ContainerOf(port, "missing")),
            "The specified container does not exist. Create the container, or correct its name.");
    }

    [Fact]
    public void Wrong_connection_string_is_refused()
    {
        var failure = Assert.Throws<DaybookException>(() => Under.AzureBlobs("nonsense", "attic"));
        Assert.Equal(ErrorCode.InvalidArgument, failure.Code);
        Assert.StartsWith("The connection string for Azure container 'attic' cannot be read: ", failure.Message, StringComparison.Ordinal);
    }

    protected override async Task<int> PrepareAsync()
    {
        var port = (await shared.StartedAsync()).Port;
        await ContainerOf(port, _container).CreateIfNotExistsAsync();
        return port;
    }

    private protected override IUnderStore Open(int port, InterceptedHttp? http = null, TimeProvider? time = null) =>
        new AzureBlobUnderStore(ContainerOf(port, _container, http)) { Time = time ?? TimeProvider.System };

    internal static BlobContainerClient ContainerOf(int port, string container, InterceptedHttp? http = null, string? key = null)
    {
        var account = $"AccountName={SharedAzurite.Account};AccountKey={key ?? SharedAzurite.Key}";
        var options = new BlobClientOptions { Transport = new HttpClientTransport(http ?? new InterceptedHttp()),
            Retry = { Delay = TimeSpan.FromMilliseconds(1) } };
        return new BlobContainerClient($"{account};BlobEndpoint=http://127.0.0.1:{port}/{SharedAzurite.Account}", container, options);
    }
}
