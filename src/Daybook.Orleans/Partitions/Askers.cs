using System.Collections.Concurrent;

namespace Daybook.Orleans.Partitions;

/// <summary>The processes that send requests to this silo. Each gets the responses of all partitions here together.</summary>
internal sealed class Askers(SiloPartitions silo, SendLog log)
{
    /// <summary>Processes come and go. One that is forgotten sends its open requests again.</summary>
    private const int Most = 1000;

    private readonly ConcurrentDictionary<IAnswers, Asker> _known = new();

    /// <summary>Finds or adds a process, from any thread.</summary>
    public Asker Of(IAnswers process)
    {
        if (_known.TryGetValue(process, out var asker))
            return asker;
        if (_known.Count >= Most)
            _known.Clear();
        return _known.GetOrAdd(process,
            new Asker(request => silo.Node.AnswerAsync(request), log.Watching<Letter>(process.AnswerAsync), silo.Scheduler));
    }
}
