namespace Daybook.Hosting;

internal sealed partial class HostedBook
{
    private CopyWatch? _copies;

    /// <summary>Finds missing copies of the book's entries, for the health checks.</summary>
    public CopyWatch Copies => LazyInitializer.EnsureInitialized(ref _copies, () => new CopyWatch(time, _logger, _stopping.Token));
}
