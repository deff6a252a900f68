using Azure.Storage.Blobs;

namespace Daybook.Tiering.Azure;

/// <summary>Adds factory methods to <see cref="Under"/> for storing older events and backups in Azure Blob Storage.</summary>
public static class AzureBlobExtensions
{
    extension(Under)
    {
        /// <summary>Creates an under-store in an Azure Blob Storage container, from a connection string.</summary>
        /// <param name="connectionString">The account and its credentials.</param>
        /// <param name="container">The container, which must exist.</param>
        /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the connection string is invalid.</exception>
        public static IUnderStore AzureBlobs(string connectionString, string container)
        {
            try
            {
                return Under.AzureBlobs(new BlobContainerClient(connectionString, container));
            }
            catch (FormatException failure)
            {
                throw new DaybookException(
                    ErrorCode.InvalidArgument, $"The connection string for Azure container '{container}' cannot be read: {failure.Message}",
                    failure);
            }
        }

        /// <summary>Creates an under-store in an Azure Blob Storage container, from a container client.</summary>
        /// <param name="container">The container, which must exist, with its credentials, retries and timeouts.</param>
        public static IUnderStore AzureBlobs(BlobContainerClient container)
        {
            ArgumentNullException.ThrowIfNull(container);
            return new AzureBlobUnderStore(container);
        }
    }
}
