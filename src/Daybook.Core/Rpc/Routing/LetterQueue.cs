using System.Runtime.InteropServices;
using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>Collects the letters for one process, and sends them together and in order once the scheduler has no other work.</summary>
/// <param name="send">Sends one call, and never throws.</param>
/// <param name="scheduler">Runs the sending.</param>
internal sealed class LetterQueue(Action<Letter[]> send, Scheduler scheduler) : IThreadPoolWorkItem
{
    /// <summary>Orleans drops a call of more than 100 MiB, with everything in it. A letter above this limit travels alone.</summary>
    public const int MostBytes = 16 * 1024 * 1024;

    private const int Most = 128;

    private readonly Lock _lock = new();
    private List<Letter> _waiting = [];
    private bool _isSending;

    public void Add(Letter letter)
    {
        lock (_lock)
        {
            _waiting.Add(letter);
            if (_isSending)
                return;
            _isSending = true;
        }
        scheduler.QueueWhenIdle(this);
    }

    public void Execute()
    {
        List<Letter> all;
        lock (_lock)
            (all, _waiting) = (_waiting, []);
        var rest = CollectionsMarshal.AsSpan(all);
        while (!rest.IsEmpty)
        {
            var count = CountThatFits(rest);
            send(rest[..count].ToArray());
            rest = rest[count..];
        }
        lock (_lock)
        {
            _isSending = _waiting.Count > 0;
            if (!_isSending)
                return;
        }
        scheduler.QueueWhenIdle(this);
    }

    /// <summary>How many of the first letters go into one call; at least one.</summary>
    private static int CountThatFits(ReadOnlySpan<Letter> letters)
    {
        var (most, bytes) = (Math.Min(letters.Length, Most), 0L);
        for (var i = 0; i < most; i++)
        {
            bytes += letters[i].Bytes.Length;
            if (bytes > MostBytes)
                return Math.Max(i, 1);
        }
        return most;
    }
}
