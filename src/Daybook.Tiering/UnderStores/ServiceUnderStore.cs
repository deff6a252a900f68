using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Daybook.Coordination;

namespace Daybook.Tiering;

/// <summary>The base class for storing older events and backups in an object storage service, such as S3.</summary>
/// <remarks>
/// It validates arguments, applies timeouts, compares content when a name is taken, and formats errors. Derived classes make individual
/// requests and leave retries to their client library.
/// </remarks>
public abstract class ServiceUnderStore : IUnderStore
{
    /// <summary>The time limit for a call to the storage service, including the client library's retries. Default 100 seconds.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromSeconds(100);

    /// <summary>The time provider that measures <see cref="Timeout"/>. Default: the system clock.</summary>
    public TimeProvider Time { get; init; } = TimeProvider.System;

    /// <inheritdoc/>
    public abstract string Place { get; }

    /// <inheritdoc/>
    public async ValueTask PutAsync(string name, ReadOnlyMemory<byte> content, CancellationToken cancellationToken = default)
    {
        UnderStoreErrors.CheckObject(name, content);
        if (!await RunAsync(name, token => TryCreateAsync(name, StreamOf(content), token), cancellationToken).ConfigureAwait(false))
            await this.ExpectAsync(name, content, cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async ValueTask<int> ReadAsync(string name, long offset, Memory<byte> destination, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(name);
        ArgumentOutOfRangeException.ThrowIfNegative(offset);
        return destination.IsEmpty
            ? 0
            : await RunAsync(name, token => ReadPartAsync(name, offset, destination, token), cancellationToken).ConfigureAwait(false);
    }

    /// <inheritdoc/>
    public async IAsyncEnumerable<string> ListAsync(string prefix, [EnumeratorCancellation] CancellationToken cancellationToken = default)
    {
        ArgumentNullException.ThrowIfNull(prefix);
        var start = prefix.Length == 0 ? "" : prefix + "/";
        string? next = null;
        do
        {
            var from = next;
            (var names, next) = await RunAsync($"{start}*", token => ListPageAsync(start, from, token),
                cancellationToken).ConfigureAwait(false);
            foreach (var name in names.Where(name => !name.EndsWith('/'))) // consoles and sync tools create these to show folders
                yield return name;
        }
        while (next is not null);
    }

    /// <inheritdoc/>
    public async ValueTask DeleteAsync(string name, CancellationToken cancellationToken = default)
    {
        CoordinationKey.Check(name);
        await RunAsync(name, token => TryDeleteAsync(name, token), cancellationToken).ConfigureAwait(false);
    }

    /// <summary>
    /// Uploads a new object to the storage service in one request. Returns false, and changes nothing, if the name is already taken.
    /// </summary>
    /// <returns>False if the object already exists.</returns>
    protected abstract ValueTask<bool> TryCreateAsync(string name, Stream content, CancellationToken cancellationToken);

    /// <summary>
    /// Reads an object from an offset until <paramref name="destination"/> is full or the object ends, and returns the number of bytes
    /// read. The destination is never empty.
    /// </summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.NoSuchObject"/>.</exception>
    protected abstract ValueTask<int> ReadPartAsync(string name, long offset, Memory<byte> destination,
        CancellationToken cancellationToken);

    /// <summary>
    /// Returns one page of the names that start with a prefix, and a continuation token, which is null after the last page.
    /// </summary>
    protected abstract ValueTask<(IReadOnlyList<string> Names, string? Next)> ListPageAsync(string start, string? from,
        CancellationToken cancellationToken);

    /// <summary>Deletes an object.</summary>
    /// <returns>False when there was none, if the service reports that.</returns>
    protected abstract ValueTask<bool> TryDeleteAsync(string name, CancellationToken cancellationToken);

    /// <summary>
    /// Returns the service's or client library's message for a failure, and a suggested remedy, which is null if none is known.
    /// </summary>
    protected abstract (string Message, string? Cure) Explain(Exception failure);

    private async ValueTask<T> RunAsync<T>(string name, Func<CancellationToken, ValueTask<T>> request, CancellationToken cancellationToken)
    {
        using var late = new CancellationTokenSource(Timeout, Time);
        using var either = CancellationTokenSource.CreateLinkedTokenSource(late.Token, cancellationToken);
        try
        {
            return await request(either.Token).ConfigureAwait(false);
        }
        // credentials come from libraries of their own, with errors of their own
        catch (Exception failure) when (failure is not DaybookException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            var (message, cure) = late.IsCancellationRequested ? ($"There was no response within {Timeout.TotalSeconds} s.", null)
                : Explain(failure);
            throw UnderStoreErrors.Unavailable(Place, name, failure, cure is null ? message : $"{message.TrimEnd('.')}. {cure}");
        }
    }

    private static MemoryStream StreamOf(ReadOnlyMemory<byte> content) =>
        MemoryMarshal.TryGetArray(content, out var bytes) && bytes.Array is { } array
        ? new MemoryStream(array, bytes.Offset, bytes.Count, writable: false)
        : new MemoryStream(content.ToArray(), writable: false);
}
