using Daybook.Embedded;
using Daybook.Embedded.Coordination;
using Daybook.Embedded.Store;
using Daybook.Files;
using Daybook.Servers.Files;

namespace Daybook.Benchmarks.Measuring;

/// <summary>Read calls on files, and the bytes that were read and written.</summary>
internal readonly record struct FileTraffic(long Reads, long BytesRead, long BytesWritten)
{
    public static FileTraffic operator -(FileTraffic later, FileTraffic earlier) =>
        new(later.Reads - earlier.Reads, later.BytesRead - earlier.BytesRead, later.BytesWritten - earlier.BytesWritten);
}

/// <summary>Counts below the embedded store, so the engine gets the real store with all of its batching.</summary>
internal sealed class CountingFiles() : FileSystemDecorator(new Daybook.Files.PhysicalFileSystem())
{
    private long _reads;
    private long _bytesRead;
    private long _bytesWritten;

    public FileTraffic Total => new(Volatile.Read(ref _reads), Volatile.Read(ref _bytesRead), Volatile.Read(ref _bytesWritten));

    /// <summary>The bytes that the ledger store read to open its own log, before the engine used it.</summary>
    public long BytesToOpenStore { get; private set; }

    /// <summary>Opens an embedded book whose ledgers and coordination records are counted.</summary>
    public ValueTask<Book> OpenBookAsync(DaybookBuilder book, string folder, int partitions) => book.UseEmbedded(folder)
        .UseLedgers(token => OpenStoreAsync(Path.Combine(folder, "ledgers"), token))
        .UseCoordinator(async token =>
            await LocalCoordinator.OpenAsync(Path.Combine(folder, "coordination"), this, cancellationToken: token))
        .Configure(options => options.Partitions = partitions)
        .OpenAsync();

    /// <summary>The traffic while some work runs, including that of background work.</summary>
    public async Task<FileTraffic> DuringAsync(Func<Task> work)
    {
        var before = Total;
        await work();
        return Total - before;
    }

    public override IFile Open(string path, bool create) => new CountedFile(base.Open(path, create), this);

    public override IFile OpenRead(string path) => new CountedFile(base.OpenRead(path), this);

    private async ValueTask<Ledgers.ILedgerStore> OpenStoreAsync(string folder, CancellationToken cancellationToken)
    {
        var before = Total;
        var store = await EmbeddedLedgerStore.OpenAsync(folder, files: this, cancellationToken: cancellationToken);
        BytesToOpenStore = (Total - before).BytesRead;
        return store;
    }

    private sealed class CountedFile(IFile inner, CountingFiles files) : FileDecorator(inner)
    {
        public override int Read(long offset, Span<byte> destination)
        {
            var read = base.Read(offset, destination);
            if (!destination[..read].ContainsAnyExcept((byte)0)) // space that the store has reserved, which costs the device nothing
                return read;
            Interlocked.Increment(ref files._reads);
            Interlocked.Add(ref files._bytesRead, read);
            return read;
        }

        public override void Write(long offset, IReadOnlyList<ReadOnlyMemory<byte>> buffers)
        {
            Interlocked.Add(ref files._bytesWritten, buffers.Sum(buffer => (long)buffer.Length));
            base.Write(offset, buffers);
        }
    }
}
