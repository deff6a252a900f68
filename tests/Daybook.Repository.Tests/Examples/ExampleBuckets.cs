using System.Security.Cryptography;
using Amazon.S3;
using Azure.Storage.Blobs;
using Daybook.Servers.ObjectStores;

namespace Daybook.Repository.Tests.Examples;

/// <summary>The bucket and the container that the pages name, and the environment variables that lead the SDKs to them.</summary>
internal static class ExampleBuckets
{
    private const string Name = "attic";
    private const string User = "examples";
    private static readonly string s_key = Convert.ToBase64String(RandomNumberGenerator.GetBytes(32));

    /// <summary>Arguments of <c>env</c> that hide this machine's own cloud settings from a program.</summary>
    internal static IEnumerable<string> WithoutCloudSettings => Environment.GetEnvironmentVariables().Keys.Cast<string>()
        .Where(name => name.StartsWith("AWS_", StringComparison.Ordinal) || name.StartsWith("AZURE_", StringComparison.Ordinal))
        .SelectMany(name => new[] { "-u", name })
        .Concat(["AWS_EC2_METADATA_DISABLED=true", "AWS_CONFIG_FILE=no-such-file", "AWS_SHARED_CREDENTIALS_FILE=no-such-file"]);

    internal static Task<ObjectServer> StartS3Async() => ObjectServer.StartS3Async(User, User);

    internal static Task<ObjectServer> StartAzuriteAsync() => ObjectServer.StartAzuriteAsync(User, s_key);

    internal static async Task<string[]> CreateInS3Async(ObjectServer server)
    {
        var address = $"http://127.0.0.1:{server.Port}";
        using var client = new AmazonS3Client(User, User, new AmazonS3Config { ServiceURL = address, ForcePathStyle = true });
        await client.PutBucketAsync(Name);
        return
        [
            $"AWS_ACCESS_KEY_ID={User}", $"AWS_SECRET_ACCESS_KEY={User}", "AWS_REGION=eu-central-1", $"AWS_ENDPOINT_URL_S3={address}",
            "AWS_IGNORE_CONFIGURED_ENDPOINT_URLS=false", $"ATTIC_KEY={s_key}",
        ];
    }

    internal static async Task<string> CreateInAzureAsync(ObjectServer server)
    {
        var account = $"AccountName={User};AccountKey={s_key};BlobEndpoint=http://127.0.0.1:{server.Port}/{User}";
        await new BlobContainerClient(account, Name).CreateAsync();
        return $"AZURE_STORAGE_CONNECTION_STRING={account}";
    }
}
