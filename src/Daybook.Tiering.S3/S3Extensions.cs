using Amazon.Runtime;
using Amazon.S3;

namespace Daybook.Tiering.S3;

/// <summary>Provides the <c>Under.S3(...)</c> methods, which let Daybook store older events and backups in an Amazon S3 bucket.</summary>
public static class S3Extensions
{
    extension(Under)
    {
        /// <summary>
        /// Creates an under-store in an Amazon S3 bucket, with the credentials and the region that the AWS SDK finds in the environment.
        /// </summary>
        /// <param name="bucket">The bucket, which must exist.</param>
        /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the environment names no region.</exception>
        public static IUnderStore S3(string bucket)
        {
            try
            {
                return Under.S3(new AmazonS3Client(), bucket);
            }
            catch (AmazonClientException failure)
            {
                throw new DaybookException(ErrorCode.InvalidArgument,
                    $"S3 bucket '{bucket}': {failure.Message}. Set AWS_REGION, or pass a client.", failure);
            }
        }

        /// <summary>Creates an under-store in a bucket of Amazon S3 or an S3-compatible service.</summary>
        /// <param name="client">
        /// The client, configured with the endpoint, credentials, retries and timeouts. The caller disposes it.
        /// </param>
        /// <param name="bucket">The bucket, which must exist.</param>
        public static IUnderStore S3(IAmazonS3 client, string bucket)
        {
            ArgumentNullException.ThrowIfNull(client);
            ArgumentException.ThrowIfNullOrEmpty(bucket);
            return new S3UnderStore(client, bucket);
        }
    }
}
