namespace Daybook.Projections;

/// <summary>
/// The memory of one batch: its grant, and its claims on the shared tail. A reader creates it before the read, so that disposing it
/// releases everything, even if the read fails or is still running. Safe for many threads.
/// </summary>
internal sealed class BatchLease : IDisposable
{
    private readonly List<IDisposable> _parts = [];
    private bool _isDisposed;

    /// <summary>Null until memory is reserved.</summary>
    public MemoryGrant? Grant { get; private set; }

    public MemoryGrant Hold(MemoryGrant grant)
    {
        Add(grant);
        return Grant = grant;
    }

    public void Add(IDisposable part)
    {
        lock (_parts)
        {
            if (_isDisposed)
                part.Dispose();
            else
                _parts.Add(part);
        }
    }

    public void Dispose()
    {
        lock (_parts)
        {
            _isDisposed = true;
            _parts.ForEach(static part => part.Dispose());
            _parts.Clear();
        }
    }
}
