using Daybook.Embedded;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Servers.ObjectStores;
using Daybook.Servers.Processes;

namespace Daybook.Cli.Tests;

/// <summary>Backups in object stores, by the tool as a program, which takes its credentials from the environment.</summary>
public sealed class ObjectStoreTests : IDisposable
{
    private const string Bucket = "attic";
    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact(typeof(MissingToolException)), Integration, Soak]
    public async Task Book_is_backed_up_into_a_bucket_and_restored()
    {
        const string key = "keeper-of-backups";
        await using var server = await ObjectServer.StartS3Async(key, key);
        var address = $"http://127.0.0.1:{server.Port}";
        var config = new Amazon.S3.AmazonS3Config { ServiceURL = address, ForcePathStyle = true };
        using var client = new Amazon.S3.AmazonS3Client(key, key, config);
        await client.PutBucketAsync(Bucket);
        await ExpectRoundAsync($"s3://{Bucket}", $"AWS_ACCESS_KEY_ID={key}", $"AWS_SECRET_ACCESS_KEY={key}", "AWS_REGION=eu-central-1",
            $"AWS_ENDPOINT_URL_S3={address}");
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Book_is_backed_up_into_a_container_and_restored()
    {
        var key = Convert.ToBase64String("the key of a test account"u8);
        await using var server = await ObjectServer.StartAzuriteAsync("daybook", key);
        var account = $"AccountName=daybook;AccountKey={key};BlobEndpoint=http://127.0.0.1:{server.Port}/daybook";
        await new global::Azure.Storage.Blobs.BlobContainerClient(account, Bucket).CreateAsync();
        await ExpectRoundAsync($"azure://{Bucket}", $"AZURE_STORAGE_CONNECTION_STRING={account}");
    }

    [Theory]
    [InlineData("s3://attic/books", "'s3://attic/books' must name a whole bucket or container. Use s3://NAME.")]
    [InlineData("s3://", "must name a whole bucket or container")]
    [InlineData("gs://attic", "'gs://attic' is not a valid storage location. Specify a folder, s3://BUCKET or azure://CONTAINER.")]
    public async Task Place_that_cannot_be_understood_is_refused(string place, string expected)
    {
        using var output = new StringWriter();
        Assert.Equal(2, await DaybookTool.RunAsync(["verify", "--from", place], _ => null, output, output));
        Assert.Contains(expected, output.ToString(), StringComparison.Ordinal);
    }

    private async Task ExpectRoundAsync(string place, params string[] environment)
    {
        await using (var book = await new DaybookBuilder().UseEmbedded(_folder["book"]).OpenAsync())
            await book.Streams.AppendAsync(new StreamId("a/1"), ExpectedVersion.Any, new[] { new EventData("counted", "1"u8.ToArray()) },
                new CommandId(Guid.NewGuid()));
        await RunAsync("backup", "--book", _folder["book"], "--to", place);
        await RunAsync("verify", "--from", place);
        await RunAsync("restore", "--from", place, "--book", _folder["restored"]);
        await using var restored = await new DaybookBuilder().UseEmbedded(_folder["restored"]).OpenAsync();
        Assert.Equal(1, await restored.Streams.ReadAllAsync().CountAsync());

        async Task RunAsync(params string[] words) =>
            (await Tool.RunAsync("env",
                [.. environment, "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "Daybook.Cli.dll"), .. words])).Succeeded();
    }
}
