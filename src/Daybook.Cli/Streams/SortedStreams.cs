using System.Collections;
using System.Text;
using Daybook.Core.Operations;
using Daybook.Files;

namespace Daybook.Cli.Streams;

/// <summary>Any number of streams, in the order of their names. Those that do not fit in memory are in sorted temporary files.</summary>
/// <param name="mostInMemory">How many streams make a file.</param>
internal sealed class SortedStreams(int mostInMemory) : IReadOnlyCollection<StreamReport>, IDisposable
{
    private readonly List<StreamReport> _latest = [];
    private readonly List<FileStream> _files = [];

    /// <summary>How many streams take about a sixth of the heap, or 40 MB.</summary>
    public static int WithinHeap => (int)Math.Min(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes / 1024, 250_000);

    public int Count => int.CreateSaturating(((long)_files.Count * mostInMemory) + _latest.Count);

    public void Add(StreamReport stream)
    {
        _latest.Add(stream);
        if (_latest.Count < mostInMemory)
            return;
        _files.Add(TemporaryFile.Create(bufferSize: 8192));
        using var writer = new BinaryWriter(_files[^1], Encoding.UTF8, leaveOpen: true);
        foreach (var each in Sorted())
        {
            writer.Write(each.Stream);
            writer.Write7BitEncodedInt64(each.Version);
            writer.Write7BitEncodedInt(each.Partition);
        }
        _latest.Clear();
    }

    /// <summary>Merges the files. Only one enumeration can be in progress.</summary>
    public IEnumerator<StreamReport> GetEnumerator()
    {
        var runs = new PriorityQueue<IEnumerator<StreamReport>, string>(StringComparer.Ordinal);
        foreach (var run in _files.Select(Read).Append(Sorted()))
            Advance(run.GetEnumerator());
        while (runs.TryDequeue(out var first, out _))
        {
            yield return first.Current;
            Advance(first);
        }

        void Advance(IEnumerator<StreamReport> run)
        {
            if (run.MoveNext())
                runs.Enqueue(run, run.Current.Stream);
        }
    }

    IEnumerator IEnumerable.GetEnumerator() => GetEnumerator();

    public void Dispose() => _files.ForEach(file => file.Dispose());

    private IEnumerable<StreamReport> Sorted() => _latest.OrderBy(each => each.Stream, StringComparer.Ordinal);

    private IEnumerable<StreamReport> Read(FileStream file)
    {
        file.Position = 0;
        using var reader = new BinaryReader(file, Encoding.UTF8, leaveOpen: true);
        for (var left = mostInMemory; left > 0; left--)
            yield return new StreamReport(reader.ReadString(), reader.Read7BitEncodedInt64(), reader.Read7BitEncodedInt());
    }
}
