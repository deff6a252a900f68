using Daybook.Scheduling;

namespace Daybook.Core.Rpc;

/// <summary>
/// Serves the requests of one other process. The last responses are kept, so that an inquiry gets a lost one again: a second attempt of a
/// command would have to read the record of the first.
/// </summary>
/// <param name="answer">Runs a request, and never throws.</param>
/// <param name="send">Sends a response.</param>
[Unsupervised("The sender of the request gets the response, the error or a timeout.")]
internal sealed class Responder(Func<byte[], ValueTask<byte[]>> answer, Action<Letter> send)
{
    /// <summary>The inquiry about a lost response comes within 0.1 s, in which a busy process gives some hundreds. With ten times as many,
    /// a garbage collection stops it for some 35 ms instead of 6.</summary>
    private const int Kept = 1000;

    /// <summary>The outcome of a command fits. What is larger was read, and can be read again.</summary>
    private const int KeptBytes = 500;

    private readonly Lock _lock = new();
    private readonly Dictionary<long, byte[]?> _responses = []; // null while the request runs
    private readonly Queue<long> _answered = [];

    /// <summary>Takes a request or an inquiry. A request that is known already does not run again.</summary>
    public void Take(Letter letter)
    {
        if (letter.IsInquiry)
            SendAgain(letter.Inquired());
        else if (TryBegin(letter.Number))
            _ = AnswerAsync(letter);
    }

    private bool TryBegin(long number)
    {
        lock (_lock)
            return _responses.TryAdd(number, null);
    }

    private async Task AnswerAsync(Letter request)
    {
        var bytes = await answer(request.Bytes).ConfigureAwait(false);
        Send(request.Number, bytes);
        lock (_lock)
        {
            if (bytes.Length > KeptBytes)
            {
                _responses.Remove(request.Number);
                return;
            }
            _responses[request.Number] = bytes;
            _answered.Enqueue(request.Number);
            if (_answered.Count > Kept)
                _responses.Remove(_answered.Dequeue());
        }
    }

    /// <summary>Sends the responses that may have been lost, and an empty one for each request that is not known.</summary>
    private void SendAgain(IEnumerable<long> requests)
    {
        foreach (var number in requests)
        {
            byte[]? bytes;
            lock (_lock)
                bytes = _responses.GetValueOrDefault(number, []);
            if (bytes is not null)
                Send(number, bytes);
        }
    }

    private void Send(long number, byte[] bytes) => send(new Letter(LetterKind.Response, number, bytes));
}
