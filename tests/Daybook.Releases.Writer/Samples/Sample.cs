using Daybook.Embedded;
using Daybook.Embedded.Store;
using Daybook.Postgres;

namespace Daybook.Releases.Samples;

/// <summary>
/// A small book, and the application that it belongs to. A release writes it and records what it reads back; later versions must read the
/// same. So do not change what an existing sample sends or describes: add a sample instead.
/// </summary>
/// <param name="folder">Holds the book, and what was recorded about it.</param>
internal abstract class Sample(string folder) : IServiceProvider
{
    public static readonly EmbeddedLedgerStoreOptions SmallStore = new() { SegmentBytes = 2304 * 1024, MaxEntryBytes = 576 * 1024 };

    /// <summary>The database of the read models; null keeps them in SQLite.</summary>
    public string? Postgres { get; init; }

    /// <summary>Whether the ledgers, the coordination records and the keys of data subjects are in <see cref="Postgres"/> too.</summary>
    public bool IsAllInPostgres { get; init; }

    /// <summary>The SQL that recreates what the sample has in <see cref="Postgres"/>.</summary>
    public string Dump => PathOf(IsAllInPostgres ? "book.sql" : "read-models.sql");

    public string Folder { get; private set; } = folder;

    public string BookFolder => PathOf("book");

    /// <summary>The commands whose outcomes the book must remember, in the order in which they were sent.</summary>
    public abstract IEnumerable<Step> Steps { get; }

    /// <summary>A command that the sample has not sent, and that is accepted with an event.</summary>
    public abstract Step Next { get; }

    /// <summary>What <see cref="DescribeAsync"/> returned in the release that wrote the sample.</summary>
    public string[] Recorded => File.ReadAllLines(PathOf("recorded.txt"));

    /// <summary>What <see cref="RetryAsync"/> returned in that release.</summary>
    public string[] RecordedRetries => File.ReadAllLines(PathOf("retries.txt"));

    protected virtual int Partitions => 4;

    public string PathOf(string name) => Path.Combine(Folder, name);

    /// <summary>Writes the book, then reopens a copy of it and records its description and its answers to retries.</summary>
    public async Task RecordAsync()
    {
        if (Postgres is not null)
            await PostgresDump.ClearAsync(Postgres);
        await WriteAsync();
        if (Postgres is not null)
            await PostgresDump.WriteAsync(Dump);
        var (description, retries) = await ReadCopyAsync();
        await File.WriteAllLinesAsync(PathOf("recorded.txt"), description);
        await File.WriteAllLinesAsync(PathOf("retries.txt"), retries);
    }

    public async Task<Book> OpenAsync(TimeProvider? time = null, Func<DaybookBuilder, DaybookBuilder>? with = null)
    {
        var book = await (with?.Invoke(Builder()) ?? Builder()).OpenAsync(this, time);
        await book.SettleAsync();
        return book;
    }

    public Book Start(Func<DaybookBuilder, DaybookBuilder> with) => with(Builder()).Start(this);

    /// <summary>Everything that the application can read, as lines of text.</summary>
    public async Task<string[]> DescribeAsync(Book book)
    {
        await book.SettleAsync();
        var lines = await ReadAsync(book).ToListAsync();
        foreach (var step in Steps.Where(step => !step.SharesId))
            lines.Add(step.Describe(await book.OutcomeOfAsync(step.Id)));
        return [.. lines];
    }

    /// <summary>Sends every command again, and returns a line for each outcome.</summary>
    public async Task<string[]> RetryAsync(Book book)
    {
        var lines = new List<string>();
        foreach (var step in Steps)
            lines.Add(step.Describe(await step.SendAsync(book)));
        return [.. lines];
    }

    /// <summary>Supplies the projections and reactions that belong to this instance.</summary>
    public virtual object? GetService(Type serviceType) => null;

    protected virtual DaybookBuilder Builder() => UseStores(new DaybookBuilder());

    /// <summary>Sets the stores and the options that all samples share.</summary>
    protected DaybookBuilder UseStores(DaybookBuilder builder)
    {
        builder.Configure(options =>
        {
            (options.Partitions, options.SnapshotEvery, options.CommandWindow, options.MaxRecordBytes) = (Partitions, 5, 1000, 16 * 1024);
            options.HandlerTimeout = TimeSpan.FromMinutes(5);
#if PREVIEW
            options.CheckpointEvery = 1000;
#else
            (options.RecoveryPointEvery, options.OwnershipTimeout) = (1000, TimeSpan.FromMinutes(5));
#endif
        });
#if !BEFORE_0_2_0
        if (IsAllInPostgres)
            return builder.UsePostgres(PostgresDump.OptionsFor(Postgres!));
#endif
        builder.UseEmbedded(BookFolder, SmallStore);
        return Postgres is null
            ? builder
            : builder.UsePostgresProjections(Postgres, options => options with { Schema = PostgresDump.Schema });
    }

    protected virtual Task WriteAsync() => RunAsync(Steps);

    /// <summary>Describes states, streams and read models.</summary>
    protected abstract IAsyncEnumerable<string> ReadAsync(Book book);

    /// <summary>Opens the book, sends commands one at a time, and closes it. Each opening begins a new epoch and new ledgers.</summary>
    protected async Task RunAsync(IEnumerable<Step> steps)
    {
        await using var book = await OpenAsync();
        foreach (var step in steps)
            await step.SendAsync(book);
        await book.SettleAsync();
    }

    private async Task<(string[] Description, string[] Retries)> ReadCopyAsync()
    {
        var (original, copy) = (Folder, Directory.CreateTempSubdirectory("daybook-copy-"));
        try
        {
            foreach (var file in Directory.GetFiles(original, "*", SearchOption.AllDirectories))
            {
                var target = new FileInfo(Path.Combine(copy.FullName, Path.GetRelativePath(original, file)));
                target.Directory!.Create();
                File.Copy(file, target.FullName);
            }
            Folder = copy.FullName;
#if !BEFORE_0_7_0
            if (!IsAllInPostgres)
                await FolderCopy.AdoptAsync(BookFolder);
#endif
            await using var book = await OpenAsync();
            return (await DescribeAsync(book), await RetryAsync(book));
        }
        finally
        {
            Folder = original;
            copy.Delete(recursive: true);
        }
    }
}
