using Daybook.Cli.Books;
using Daybook.Embedded;
using Daybook.Embedded.Store;
using Daybook.Servers;
using Daybook.Tiering;
using static Daybook.Cli.Tests.InProcessTool;

namespace Daybook.Cli.Tests;

/// <summary><c>daybook backup</c> on a folder that an application has open. Segments and ledgers are small, so they change often.</summary>
public sealed class RunningBackupTests : IDisposable
{
    private const int Jars = 8;
    private const string NotOnWindows = "The tool does not back up a running book on Windows.";

    private readonly TemporaryFolder _folder = new();

    public void Dispose() => _folder.Dispose();

    [SkippableFact]
    public async Task Backup_under_load_has_every_acknowledged_transaction_and_no_partial_one()
    {
        Skip.If(OperatingSystem.IsWindows(), NotOnWindows);
        await using var book = await Builder("book").OpenAsync();
        await PourAsync(book, 300);
        var (acknowledged, isDone) = (300, false);
        var load = Task.Run(async () =>
        {
            while (!Volatile.Read(ref isDone))
            {
                await PourAsync(book, 20);
                Interlocked.Add(ref acknowledged, 20);
            }
        });
        var before = Volatile.Read(ref acknowledged);

        var (code, output) = await ToolAsync("backup", "--book", _folder["book"], "--to", _folder["backups"]);

        Volatile.Write(ref isDone, true);
        await load;
        Assert.True(code == 0, output);
        Assert.InRange(await RestoredPoursAsync(), before, acknowledged);
    }

    [SkippableFact, Soak]
    public async Task Snapshot_is_retaken_if_ledgers_change_meanwhile_and_gives_the_backup_its_time()
    {
        Skip.If(OperatingSystem.IsWindows(), NotOnWindows);
        await using var book = await Builder("book").OpenAsync();
        var time = new BusyClock(() => PourAsync(book, 400).GetAwaiter().GetResult());
        using var output = new StringWriter();

        var code = await Task.Run(() => DaybookTool.RunAsync(
            ["backup", "--book", _folder["book"], "--to", _folder["backups"]], _ => null, output, output, time));

        Assert.True(code == 0, output.ToString());
        Assert.Equal(400, await RestoredPoursAsync());
        Assert.Contains($"Backup {time.Now.UtcDateTime:yyyy-MM-dd'T'HH.mm.ss}Z", output.ToString(), StringComparison.Ordinal);
    }

    [SkippableFact]
    public async Task Missing_segment_fails_the_backup_with_its_cause()
    {
        Skip.If(OperatingSystem.IsWindows(), NotOnWindows);
        await using var book = await Builder("book").OpenAsync();
        await PourAsync(book, 400);
        File.Delete(_folder["book/ledgers/segments/0000000001.log"]);

        var (code, output) = await ToolAsync("backup", "--book", _folder["book"], "--to", _folder["backups"]);

        Assert.Equal(2, code);
        Assert.Contains($"Could not take a snapshot of the running book in '{_folder["book"]}'", output, StringComparison.Ordinal);
        Assert.DoesNotContain("daybook-snapshot-", output, StringComparison.Ordinal);
    }

    [Fact]
    public void Tail_is_copied_as_it_was_with_the_zeros_inside_and_after_it()
    {
        var bytes = new byte[400_000];
        File.WriteAllBytes(_folder["segment"], bytes);
        Assert.Null(LogTail.TryOpen(_folder["segment"]));
        (bytes[0], bytes[300_000]) = (1, 2);
        File.WriteAllBytes(_folder["segment"], bytes);

        using var tail = LogTail.TryOpen(_folder["segment"])!;
        using (var writer = File.OpenHandle(_folder["segment"], FileMode.Open, FileAccess.Write, FileShare.ReadWrite))
            RandomAccess.Write(writer, "later"u8, 300_001);
        tail.CopyTo(_folder["copy"]);

        Assert.True(bytes.AsSpan().SequenceEqual(File.ReadAllBytes(_folder["copy"])));
    }

    private static async Task PourAsync(Book book, int count) => await Task.WhenAll(Enumerable.Range(0, count).Select(async i =>
        Assert.IsType<Outcome.Accepted>(
            await book.SendAsync(new Pour($"{i % Jars}", $"{(i + 1) % Jars}"), new CommandId(Guid.NewGuid())))));

    private DaybookBuilder Builder(string name) => new DaybookBuilder()
        .UseEmbedded(_folder[name], new EmbeddedLedgerStoreOptions { SegmentBytes = 2200 * 1024, MaxEntryBytes = 550 * 1024 })
        .AddHandlers(typeof(JarHandlers)).Configure(o => (o.Partitions, o.LedgerBytes, o.MaxRecordBytes) = (2, 1024 * 1024, 8 * 1024));

    /// <summary>Restores the backup, checks that both halves of every transaction are in it, and counts them.</summary>
    private async Task<int> RestoredPoursAsync()
    {
        await Builder("restored").RestoreAsync(Under.Folder(_folder["backups"]));
        await using var book = await Builder("restored").OpenAsync();
        var jars = new List<Jar>();
        for (var i = 0; i < Jars; i++)
            jars.Add((await book.ReadAsync<Jar>($"{i}")).State!);
        Assert.Equal(0, jars.Sum(jar => jar.Level));
        return jars.Sum(jar => jar.Changes) / 2;
    }

    /// <summary>The snapshot reads the time after the coordination records and before the log. The first time, the book works.</summary>
    private sealed class BusyClock(Action work) : TimeProvider
    {
        private Action? _work = work;

        public DateTimeOffset Now { get; } = DateTimeOffset.UtcNow.AddHours(1);

        public override DateTimeOffset GetUtcNow()
        {
            Interlocked.Exchange(ref _work, null)?.Invoke();
            return Now;
        }
    }

    internal sealed record Pour(string From, string To);

    [EventType("cli.poured")]
    internal sealed record Poured(int Amount, string Note);

    internal sealed record Jar(int Level, int Changes)
    {
        public static Jar Create(Poured e) => new(e.Amount, 1);

        public Jar Apply(Poured e) => new(Level + e.Amount, Changes + 1);
    }

    internal static class JarHandlers
    {
        private static readonly string s_note = new('x', 3000);

        public static Decision Handle(Pour c, Jar? from, Jar? to) =>
            Decision.On(c.From).Emit(new Poured(-1, s_note)).On(c.To).Emit(new Poured(1, s_note));
    }
}
