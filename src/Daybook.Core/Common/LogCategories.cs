namespace Daybook;

/// <summary>Logger categories of internal types. Applications filter by these names, so they stay when the code moves.</summary>
internal static class LogCategories
{
    public const string Book = "Daybook.Book";
    public const string Partitions = "Daybook.Core.Partitions.PartitionHost";
    public const string Retention = "Daybook.Core.Expiry.ExpiryWorker";
    public const string Rpc = "Daybook.Core.Remote.BookNode";
    public const string Sends = "Daybook.Orleans.Partitions.SendLog";
}
