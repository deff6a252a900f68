using System.Net;
using Amazon.Runtime;
using Amazon.S3;
using Amazon.S3.Model;
using Daybook.Scheduling;

namespace Daybook.Tiering.S3;

/// <summary>Stores older events and backups in a bucket of Amazon S3 or an S3-compatible service.</summary>
/// <remarks>Each object is stored as one S3 object with the same name.</remarks>
/// <param name="client">Makes the requests, with its credentials, retries and timeouts. It belongs to the caller.</param>
/// <param name="bucket">The bucket, which must exist.</param>
public sealed class S3UnderStore(IAmazonS3 client, string bucket) : ServiceUnderStore
{
    private const int MaxCuts = 3;
    private const int MaxConflicts = 6;

    private volatile bool _rejectsConditions;

    /// <inheritdoc/>
    public override string Place => $"S3 bucket '{bucket}'";

    /// <inheritdoc/>
    protected override async ValueTask<bool> TryCreateAsync(string name, Stream content, CancellationToken cancellationToken)
    {
        for (var attempt = 1; ; attempt++)
        {
            // Some services ignore the condition of a put. They, too, must not replace an object.
            if (await ExistsAsync(name, cancellationToken).ConfigureAwait(false))
                return false;
            try
            {
                await UploadAsync(name, content, cancellationToken).ConfigureAwait(false);
                return true;
            }
            catch (AmazonS3Exception taken) when (taken.StatusCode == HttpStatusCode.PreconditionFailed)
            {
                return false;
            }
            catch (AmazonS3Exception busy) when (busy.StatusCode == HttpStatusCode.Conflict && attempt < MaxConflicts)
            {
                // Another request for this name is in flight, such as our own earlier attempt. The client does not retry this.
                await Task.Delay(new Backoff(TimeSpan.FromMilliseconds(50)).After(attempt), Time, cancellationToken).ConfigureAwait(false);
            }
        }
    }

    /// <inheritdoc/>
    protected override async ValueTask<int> ReadPartAsync(string name, long offset, Memory<byte> destination,
        CancellationToken cancellationToken)
    {
        var get = new GetObjectRequest { BucketName = bucket, Key = name,
            ByteRange = new ByteRange(offset, offset + destination.Length - 1) };
        for (var cuts = 1; ; cuts++)
        {
            try
            {
                return await ReadAsync(get, destination, cancellationToken).ConfigureAwait(false);
            }
            catch (IOException) when (cuts < MaxCuts)
            {
                continue; // the client repeats a request that fails, but not one whose answer breaks off
            }
        }
    }

    /// <inheritdoc/>
    protected override async ValueTask<(IReadOnlyList<string> Names, string? Next)> ListPageAsync(
        string start, string? from, CancellationToken cancellationToken)
    {
        var list = new ListObjectsV2Request { BucketName = bucket, Prefix = start, ContinuationToken = from };
        var page = await client.ListObjectsV2Async(list, cancellationToken).ConfigureAwait(false);
        return ([.. (page.S3Objects ?? []).Select(found => found.Key)], page.NextContinuationToken);
    }

    /// <inheritdoc/>
    protected override async ValueTask<bool> TryDeleteAsync(string name, CancellationToken cancellationToken)
    {
        await client.DeleteObjectAsync(bucket, name, cancellationToken).ConfigureAwait(false);
        return true;
    }

    /// <inheritdoc/>
    protected override (string Message, string? Cure) Explain(Exception failure)
    {
        ArgumentNullException.ThrowIfNull(failure);
        return (failure.Message, (failure as AmazonServiceException)?.ErrorCode switch
        {
            "NoSuchBucket" => "Create the bucket, or correct its name or the region.",
            "InvalidAccessKeyId" or "SignatureDoesNotMatch" or "ExpiredToken" or "InvalidToken" => "Renew or correct the credentials.",
            "AccessDenied" => "Grant these credentials permission to get, put, delete and list objects in the bucket.",
            "RequestTimeTooSkewed" => "Correct this machine's clock.",
            "InvalidObjectState" => "Restore the object from the archive, and make sure that no lifecycle rule archives others.",
            "SlowDown" or "ConditionalRequestConflict" or "OperationAborted" => "Try again later.",
            "NotImplemented" =>
                "The service does not support a required S3 feature. If that feature is checksums, set " +
                "AWS_REQUEST_CHECKSUM_CALCULATION=when_required.",
            _ => null,
        });
    }

    /// <summary>A service that answers 501 to the condition is treated like one that ignores it.</summary>
    private async ValueTask UploadAsync(string name, Stream content, CancellationToken cancellationToken)
    {
        var isConditional = !_rejectsConditions;
        try
        {
            await client.PutObjectAsync(Put(name, content, isConditional), cancellationToken).ConfigureAwait(false);
        }
        catch (AmazonS3Exception unknown) when (isConditional && unknown.StatusCode == HttpStatusCode.NotImplemented)
        {
            await client.PutObjectAsync(Put(name, content, isConditional: false), cancellationToken).ConfigureAwait(false);
            _rejectsConditions = true;
        }
    }

    private PutObjectRequest Put(string name, Stream content, bool isConditional)
    {
        content.Position = 0;
        var put = new PutObjectRequest
        {
            BucketName = bucket,
            Key = name,
            InputStream = content,
            AutoCloseStream = false,
            ContentType = "application/octet-stream",
            UseChunkEncoding = false, // which other services do not understand
        };
        if (isConditional)
            put.IfNoneMatch = "*";
        return put;
    }

    private async ValueTask<int> ReadAsync(GetObjectRequest get, Memory<byte> destination, CancellationToken cancellationToken)
    {
        try
        {
            using var answer = await client.GetObjectAsync(get, cancellationToken).ConfigureAwait(false);
            return await answer.ResponseStream
                .ReadAtLeastAsync(destination, destination.Length, throwOnEndOfStream: false, cancellationToken).ConfigureAwait(false);
        }
        catch (AmazonS3Exception end) when (end.StatusCode == HttpStatusCode.RequestedRangeNotSatisfiable)
        {
            return 0;
        }
        catch (AmazonS3Exception missing) when (missing.ErrorCode == "NoSuchKey")
        {
            throw UnderStoreErrors.NoSuchObject(Place, get.Key);
        }
    }

    private async ValueTask<bool> ExistsAsync(string name, CancellationToken cancellationToken)
    {
        try
        {
            await ReadPartAsync(name, 0, new byte[1], cancellationToken).ConfigureAwait(false); // unlike HEAD, it has errors with reasons
            return true;
        }
        catch (DaybookException missing) when (missing.Code == ErrorCode.NoSuchObject)
        {
            return false;
        }
    }
}
