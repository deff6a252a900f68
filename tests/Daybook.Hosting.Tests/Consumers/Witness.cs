using System.Collections.Concurrent;

namespace Daybook.Hosting.Tests.Consumers;

/// <summary>The application's code in every consumer under test. It records the texts that it finishes.</summary>
internal sealed class Witness
{
    /// <summary>Texts at which it waits until it is released, throws, and takes a while.</summary>
    public const string Hold = "hold", Poison = "poison", Slow = "slow";

    private readonly TaskCompletionSource _released = new(TaskCreationOptions.RunContinuationsAsynchronously);
    private int _held;

    public ConcurrentQueue<string> Seen { get; } = new();

    public bool IsHeld => Volatile.Read(ref _held) > 0;

    /// <summary>Interrupts the event in hand.</summary>
    public CancellationToken Stopping { get; set; }

    /// <summary>The position that a reader has stored.</summary>
    public string? Position { get; set; }

    public void Release() => _released.TrySetResult();

    public async Task SeeAsync(object body, CancellationToken cancellationToken)
    {
        if (body is not Written { Text: var text })
            return;
        if (text == Hold)
            await HoldAsync(cancellationToken);
        if (text == Slow)
            await Task.Delay(10, Stopping);
        Seen.Enqueue(text == Poison ? throw new InvalidOperationException("It is poison.") : text);
    }

    private async Task HoldAsync(CancellationToken cancellationToken)
    {
        Interlocked.Increment(ref _held);
        try
        {
            await _released.Task.WaitAsync(Stopping).WaitAsync(cancellationToken);
        }
        finally
        {
            Interlocked.Decrement(ref _held);
        }
    }
}
