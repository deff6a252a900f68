using Azure;
using Azure.Storage.Blobs;
using Azure.Storage.Blobs.Models;

namespace Daybook.Tiering.Azure;

/// <summary>Stores older events and backups in an Azure Blob Storage container.</summary>
/// <remarks>Each object is one block blob of the same name.</remarks>
/// <param name="container">The container, which must exist, with its credentials, retries and timeouts.</param>
public sealed class AzureBlobUnderStore(BlobContainerClient container) : ServiceUnderStore
{
    /// <inheritdoc/>
    public override string Place => $"Azure container '{container.AccountName}/{container.Name}'";

    /// <inheritdoc/>
    protected override async ValueTask<bool> TryCreateAsync(string name, Stream content, CancellationToken cancellationToken)
    {
        var options = new BlobUploadOptions { Conditions = new BlobRequestConditions { IfNoneMatch = ETag.All } };
        try
        {
            await container.GetBlobClient(name).UploadAsync(content, options, cancellationToken).ConfigureAwait(false);
            return true;
        }
        catch (RequestFailedException taken) when (taken.ErrorCode is "BlobAlreadyExists" or "PathAlreadyExists" or "ConditionNotMet")
        {
            return false;
        }
    }

    /// <inheritdoc/>
    protected override async ValueTask<int> ReadPartAsync(string name, long offset, Memory<byte> destination,
        CancellationToken cancellationToken)
    {
        var options = new BlobDownloadOptions { Range = new HttpRange(offset, destination.Length) };
        try
        {
            using var answer = (await container.GetBlobClient(name).DownloadStreamingAsync(options,
                cancellationToken).ConfigureAwait(false)).Value;
            return await answer.Content
                .ReadAtLeastAsync(destination, destination.Length, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false);
        }
        catch (RequestFailedException end) when (end.ErrorCode == BlobErrorCode.InvalidRange)
        {
            return 0;
        }
        catch (RequestFailedException missing) when (missing.ErrorCode == BlobErrorCode.BlobNotFound)
        {
            throw UnderStoreErrors.NoSuchObject(Place, name);
        }
    }

    /// <inheritdoc/>
    protected override async ValueTask<(IReadOnlyList<string> Names, string? Next)> ListPageAsync(
        string start, string? from, CancellationToken cancellationToken)
    {
        var options = new GetBlobsOptions { Prefix = start, Traits = BlobTraits.Metadata };
        var pages = container.GetBlobsAsync(options, cancellationToken).AsPages(from);
        var page = await pages.FirstAsync(cancellationToken).ConfigureAwait(false);
        return ([.. page.Values.Where(found => !IsFolder(found)).Select(found => found.Name)],
            string.IsNullOrEmpty(page.ContinuationToken) ? null : page.ContinuationToken);
    }

    /// <inheritdoc/>
    protected override async ValueTask<bool> TryDeleteAsync(string name, CancellationToken cancellationToken) =>
        await container.GetBlobClient(name).DeleteIfExistsAsync(cancellationToken: cancellationToken).ConfigureAwait(false);

    /// <inheritdoc/>
    protected override (string Message, string? Cure) Explain(Exception failure)
    {
        ArgumentNullException.ThrowIfNull(failure);
        if (failure is AggregateException { InnerExceptions: [.., var last] }) // all attempts
            failure = last;
        var message = failure.Message.Split('\n')[0].TrimEnd('\r'); // what follows are the headers of the answer
        return (message, (failure as RequestFailedException)?.ErrorCode switch
        {
            "ContainerNotFound" => "Create the container, or correct its name.",
            "AuthenticationFailed" or "InvalidAuthenticationInfo" => "Renew or correct the credentials, or correct this machine's clock.",
            "AuthorizationFailure" or "AuthorizationPermissionMismatch" => "Grant these credentials permission to read, write, delete " +
                "and list blobs in the container.",
            "BlobArchived" => "Restore the object from the archive, and make sure that no lifecycle rule archives others.",
            "ServerBusy" => "Try again later.",
            _ => null,
        });
    }

    /// <summary>An account with a hierarchical namespace lists its folders as empty blobs with this metadata.</summary>
    private static bool IsFolder(BlobItem blob) => blob.Metadata?.Any(entry =>
        entry.Key.Equals("hdi_isfolder", StringComparison.OrdinalIgnoreCase)
        && entry.Value.Equals("true", StringComparison.OrdinalIgnoreCase)) == true;
}
