using System.Threading.RateLimiting;
using Microsoft.AspNetCore.Http;

namespace Daybook.AspNetCore;

/// <summary>
/// Bounds the memory that large request bodies take at one time. A slow sender holds only a buffer for what it has sent. A complete body
/// waits for its turn, because handling it takes many times its size.
/// </summary>
/// <param name="memory">The memory of the process, in bytes.</param>
internal sealed class BodyBudget(long memory) : IDisposable
{
    /// <summary>Smaller bodies cost about as much as their connections, and are not counted.</summary>
    public const int SmallBody = 16 * 1024;

    private const int BufferedShare = 6;
    private const int HandledShare = 64;

    private readonly ConcurrencyLimiter _buffered = new(new() { PermitLimit = PartOf(memory, BufferedShare) });

    // Whatever waits here is buffered, so the queue needs no limit of its own.
    private readonly ConcurrencyLimiter _handled = new(new() { PermitLimit = PartOf(memory, HandledShare), QueueLimit = int.MaxValue });

    /// <summary>Follows the heap limit, which follows the container's.</summary>
    public static BodyBudget OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>The size that no buffer can exceed.</summary>
    public int Capacity => PartOf(memory, BufferedShare);

    /// <summary>Reserves memory for a buffer.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Overloaded"/>: other bodies have taken it.</exception>
    public IDisposable Reserve(int bytes) => _buffered.AttemptAcquire(bytes) is { IsAcquired: true } lease ? lease : throw Exhausted();

    /// <summary>Waits until a complete body may be handled. A very large one is handled alone.</summary>
    public async ValueTask<IDisposable> TurnAsync(int bytes, CancellationToken cancellationToken) =>
        await _handled.AcquireAsync(Math.Min(bytes, PartOf(memory, HandledShare)), cancellationToken).ConfigureAwait(false);

    /// <summary>The error for a body that finds no memory now.</summary>
    public static DaybookException Exhausted() => new(ErrorCode.Overloaded,
        "The server has no memory for this body at the moment. Nothing was written. Retry later, with the same idempotency key.");

    /// <summary>The error for a body that can never be buffered.</summary>
    public HttpProblemException TooLarge() => new(StatusCodes.Status413PayloadTooLarge, "Body too large",
        $"The body is too large for the memory of this server, which takes less than {Capacity} bytes.");

    public void Dispose()
    {
        _buffered.Dispose();
        _handled.Dispose();
    }

    private static int PartOf(long memory, int share) => (int)Math.Clamp(memory / share, SmallBody, 1 << 30);
}
