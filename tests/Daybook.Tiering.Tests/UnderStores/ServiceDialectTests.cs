using System.Net;
using Daybook.Tiering.Azure;
using Daybook.Tiering.S3;
using Daybook.Tiering.Tests.Support;

namespace Daybook.Tiering.Tests.UnderStores;

/// <summary>Responses that the real services give and their emulators do not. The real clients get them from a script; no request leaves
/// the process.</summary>
public sealed class ServiceDialectTests
{
    private const int Port = 9;

    private readonly List<(bool IsConditional, string Content)> _puts = [];

    [Fact]
    public async Task S3_upload_that_conflicts_is_repeated_whole()
    {
        await S3(_ => _puts.Count == 1 ? Error(HttpStatusCode.Conflict, "ConditionalRequestConflict") : new(HttpStatusCode.OK))
            .PutAsync("a", "abc"u8.ToArray());

        Assert.Equal([(true, "abc"), (true, "abc")], _puts);
    }

    [Fact]
    public async Task S3_service_that_rejects_the_condition_gets_uploads_without_it()
    {
        var store = S3(isConditional => isConditional ? Error(HttpStatusCode.NotImplemented, "NotImplemented") : new(HttpStatusCode.OK));

        await store.PutAsync("a", "abc"u8.ToArray());
        await store.PutAsync("b", "def"u8.ToArray());

        Assert.Equal([(true, "abc"), (false, "abc"), (false, "def")], _puts);
    }

    [Fact]
    public async Task S3_service_that_lacks_something_else_keeps_the_condition_and_is_explained()
    {
        var store = S3(_ => Error(HttpStatusCode.NotImplemented, "NotImplemented"));

        await Assert.ThrowsAsync<DaybookException>(() => store.PutAsync("a", "abc"u8.ToArray()).AsTask());
        var error = await Assert.ThrowsAsync<DaybookException>(() => store.PutAsync("a", "abc"u8.ToArray()).AsTask());

        Assert.Contains("The service does not support a required S3 feature", error.Message, StringComparison.Ordinal);
        Assert.Equal([true, false, true, false], _puts.Select(put => put.IsConditional));
    }

    [Fact]
    public async Task S3_folder_markers_are_not_listed()
    {
        const string Listing = "<ListBucketResult><Contents><Key>a/</Key></Contents><Contents><Key>a/1</Key></Contents></ListBucketResult>";
        var http = new InterceptedHttp { Answer = (_, _) => Task.FromResult(Xml(HttpStatusCode.OK, Listing)) };

        Assert.Equal(["a/1"], await Under.S3(S3UnderStoreTests.ClientOf(Port, http), "attic").ListAsync("a").ToListAsync());
    }

    [Fact]
    public async Task Azure_folders_of_a_hierarchical_namespace_are_not_listed()
    {
        const string Empty = "<Properties><Content-Length>0</Content-Length></Properties>";
        var http = new InterceptedHttp();
        http.Answer = (request, _) =>
        {
            var mark = request.RequestUri!.Query.Contains("include=metadata", StringComparison.OrdinalIgnoreCase)
                ? "<Metadata><hdi_isfolder>true</hdi_isfolder></Metadata>"
                : "";
            return Task.FromResult(Xml(HttpStatusCode.OK,
                $"<EnumerationResults ContainerName='attic'><Blobs><Blob><Name>a/b</Name>{Empty}{mark}</Blob>" +
                $"<Blob><Name>a/b/1</Name>{Empty}</Blob></Blobs><NextMarker /></EnumerationResults>"));
        };
        var store = Under.AzureBlobs(AzureBlobUnderStoreTests.ContainerOf(Port, "attic", http));

        Assert.Equal(["a/b/1"], await store.ListAsync("a").ToListAsync());
    }

    /// <summary>An empty bucket.</summary>
    /// <param name="answerPut">Gets whether the upload has the condition.</param>
    private IUnderStore S3(Func<bool, HttpResponseMessage> answerPut)
    {
        var http = new InterceptedHttp();
        http.Answer = async (request, _) =>
        {
            if (request.Method != HttpMethod.Put)
                return Error(HttpStatusCode.NotFound, "NoSuchKey");
            _puts.Add((request.Headers.Contains("If-None-Match"), await request.Content!.ReadAsStringAsync()));
            return answerPut(_puts[^1].IsConditional);
        };
        return Under.S3(S3UnderStoreTests.ClientOf(Port, http), "attic");
    }

    private static HttpResponseMessage Error(HttpStatusCode status, string code) =>
        Xml(status, $"<Error><Code>{code}</Code><Message>No.</Message></Error>");

    private static HttpResponseMessage Xml(HttpStatusCode status, string body) =>
        new(status) { Content = new StringContent(body, null, "application/xml") };
}
