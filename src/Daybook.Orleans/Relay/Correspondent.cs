using Daybook.Scheduling;

namespace Daybook.Orleans.Relay;

/// <summary>Sends frames to another replica. One parcel is written at a time, and the next has all that came meanwhile.</summary>
/// <param name="mailbox">This replica's.</param>
/// <param name="publicKey">The other replica's.</param>
/// <param name="kind">What this replica sends to it.</param>
/// <param name="failed">Gets the error of a lost parcel. Whoever misses a response sends its request again.</param>
internal sealed class Correspondent(Mailbox mailbox, byte[] publicKey, ParcelKind kind, Action<Exception> failed)
{
    private const int MostBytes = 16 * 1024 * 1024;

    private readonly byte[] _key = mailbox.KeyWith(publicKey);
    private readonly Lock _lock = new();
    private readonly Queue<byte[]> _waiting = new();
    private bool _isSending;

    public string Address { get; } = Mailbox.AddressOf(publicKey);

    public ParcelKind Kind => kind;

    /// <inheritdoc cref="Parcel.Open"/>
    public List<byte[]> Open(Parcel parcel) => parcel.Open(_key);

    /// <summary>Returns before the frame is written.</summary>
    [Unsupervised("A transport: whoever misses a response sends its request again, or times out.")]
    public Task SendAsync(byte[] frame)
    {
        lock (_lock)
        {
            _waiting.Enqueue(frame);
            if (_isSending)
                return Task.CompletedTask;
            _isSending = true;
        }
        _ = SendAllAsync();
        return Task.CompletedTask;
    }

    private async Task SendAllAsync()
    {
        while (TakeWaiting() is { Count: > 0 } frames)
        {
            try
            {
                await mailbox.PostAsync(Address, Parcel.Seal(kind, mailbox.PublicKey, frames, _key)).ConfigureAwait(false);
            }
            catch (Exception e) // a coordinator may throw anything
            {
                failed(e);
            }
        }
    }

    private List<byte[]> TakeWaiting()
    {
        var frames = new List<byte[]>();
        lock (_lock)
        {
            for (var bytes = 0L; bytes < MostBytes && _waiting.TryDequeue(out var frame); bytes += frame.Length)
                frames.Add(frame);
            _isSending = frames.Count > 0;
        }
        return frames;
    }
}
