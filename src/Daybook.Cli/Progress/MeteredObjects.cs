using Daybook.Diagnostics;
using Daybook.Tiering;

namespace Daybook.Cli.Progress;

/// <summary>Counts the objects that are read from an under-store.</summary>
internal sealed class MeteredObjects(IUnderStore inner, ProgressMeter meter) : IUnderStore
{
    public string Place => inner.Place;

    public ValueTask PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default) =>
        inner.PutAsync(name, content, cancellationToken);

    public ValueTask<int> ReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken = default)
    {
        if (offset == 0)
            meter.Add();
        return inner.ReadAsync(name, offset, destination, cancellationToken);
    }

    public IAsyncEnumerable<string> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
        inner.ListAsync(prefix, cancellationToken);

    public ValueTask DeleteAsync(string name, CancellationToken cancellationToken = default) => inner.DeleteAsync(name, cancellationToken);
}
