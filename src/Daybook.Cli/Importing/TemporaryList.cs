using Daybook.Files;

namespace Daybook.Cli.Importing;

/// <summary>A list of up to two billion items. Only the blocks that were used last are in memory.</summary>
/// <param name="blocksInMemory">How many.</param>
internal sealed class TemporaryList<T>(int blocksInMemory = 512) : IDisposable
    where T : unmanaged
{
    private const int BlockLength = 256;

    private readonly TemporaryBlocks<int, T> _blocks = new(BlockLength, blocksInMemory);

    public int Count { get; private set; }

    public T this[int index]
    {
        get => _blocks.Get(index / BlockLength)[index % BlockLength];
        set => _blocks.Get(index / BlockLength)[index % BlockLength] = value;
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.TooLarge"/>: the list is full.</exception>
    public void Add(T item) => this[Count < int.MaxValue ? Count++ : throw Full()] = item;

    public IEnumerable<T> Range(int from, int end) => Enumerable.Range(from, end - from).Select(index => this[index]);

    public void Dispose() => _blocks.Dispose();

    private static DaybookException Full() =>
        new(ErrorCode.TooLarge, "The file has more than two billion commands. Use 'daybook backup' and 'restore'.");
}
