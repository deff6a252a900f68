using System.Text;
using System.Text.Json;
using Daybook.Benchmarks.Measuring;
using Daybook.Embedded;
using Daybook.Postgres;
using Daybook.Testing;
using Daybook.Tiering;

namespace Daybook.Benchmarks.Application;

/// <summary>The child process of <c>application</c>: two releases of the <see cref="Shop"/>, one after the other.</summary>
internal sealed class ApplicationProgram(ApplicationSetup setup, LiveHeap heap, ProblemLog log, PhaseMeter meter)
{
    public const string Verb = "application-process";

    private const int OrdersPerBurst = 20, MillisecondsBetweenBursts = 100;

    private long _orders;

    private string Backups => Path.Combine(setup.Folder, "backups");

    public static async Task<int> RunAsync(string json)
    {
        var (setup, failedAllocations) = (JsonSerializer.Deserialize<ApplicationSetup>(json)!, 0);
        AppDomain.CurrentDomain.FirstChanceException += (_, thrown) =>
            Interlocked.Add(ref failedAllocations, thrown.Exception is OutOfMemoryException ? 1 : 0);
        using var heap = new LiveHeap();
        using var log = new ProblemLog();
        var meter = new PhaseMeter(heap, setup.Arguments.Json);
        try
        {
            await new ApplicationProgram(setup, heap, log, meter).RunReleasesAsync();
        }
        catch (Exception e) // left unhandled, it would abort the process and may dump its heap
        {
            meter.Failures.Add($"{e}");
        }
        meter.Expect(failedAllocations == 0, "The process ran out of memory.");
        meter.Expect(log.LostOwnerships == 0, $"Partitions stepped down, or could not be taken over, {log.LostOwnerships} times.");
        meter.Failures.ForEach(failure => Console.Error.WriteLine($"FAILED: {failure}"));
        return meter.Failures.Count == 0 ? 0 : 1;
    }

    private async Task RunReleasesAsync()
    {
        await WithBookAsync(isNextRelease: false, async book =>
        {
            await meter.RunAsync("fill", () => OrderAsync(book, setup.Orders));
            await meter.RunAsync("catch-up", () => SettleAsync(book));
        });
        await meter.MeasureClosedAsync();
        await WithBookAsync(isNextRelease: true, async book =>
        {
            await WithOrdersAsync(book, "build", () => BuildAsync(book));
            await WithOrdersAsync(book, "backup", async () => await book.Admin.BackUpAsync(Under.Folder(Backups)));
            await WithOrdersAsync(book, "redact", () => RedactAsync(book));
            await meter.RunAsync("check", () => CheckAsync(book));
        });
        await meter.MeasureClosedAsync();
        await ShopTables.CheckAsync(setup, _orders, meter);
    }

    private async Task WithBookAsync(bool isNextRelease, Func<Book, Task> work)
    {
        var store = setup.Postgres is { } database ? new DaybookBuilder().UsePostgres(database)
            : new DaybookBuilder().UseEmbedded(Path.Combine(setup.Folder, "book"));
        var book = Shop.AddTo(store, isNextRelease).Configure(options =>
            (options.Partitions, options.MemoryBudget) = (setup.Arguments.Partitions, (long?)setup.Arguments.Budget << 20))
            .Start(logging: log);
        try
        {
            heap.Follow(book.Engine.Plan.Account);
            meter.Budget = book.Engine.Plan.Account.Budget;
            await meter.RunAsync("open", () => book.ReadyAsync().AsTask().WaitAsync(setup.Patience));
            await work(book);
        }
        finally
        {
            await meter.RunAsync("close", () => book.DisposeAsync().AsTask().WaitAsync(setup.Patience));
            heap.Follow(null);
        }
    }

    private async Task OrderAsync(Book book, long count)
    {
        await ClosedLoop.RepeatAsync(setup.Arguments.InFlight ?? 500, count, number => Shop.OrderAsync(book, _orders + number));
        _orders += count;
    }

    private Task WithOrdersAsync(Book book, string phase, Func<Task> work) => meter.RunAsync(phase, async () =>
    {
        var working = Task.Run(work).WaitAsync(setup.Patience);
        do
            await Task.WhenAll(OrderAsync(book, OrdersPerBurst), Task.Delay(MillisecondsBetweenBursts));
        while (!working.IsCompleted);
        await working;
    });

    /// <summary>Waits for as long as checkpoints move, however slow the machine is.</summary>
    private static async Task SettleAsync(Book book)
    {
        for (var before = Applied(); ; before = Applied())
        {
            try
            {
                await book.WaitUntilSettledAsync(TimeSpan.FromMinutes(2));
                return;
            }
            catch (TimeoutException) when (Applied() > before)
            {
                Console.WriteLine($"The consumers are {book.Projections.Status.Sum(status => status.Lag):N0} records behind.");
            }
        }

        long Applied() => book.Projections.Status.Sum(status => status.Checkpoint.Value);
    }

    private static async Task BuildAsync(Book book)
    {
        foreach (var partition in book.Partitions)
        {
            if (partition.Head is { Value: > 0 } head)
                await book.Projections.WaitForAsync("daily_products", new Position(partition.Partition, head.Plus(-1)));
        }
    }

    private async Task RedactAsync(Book book)
    {
        var stream = new StreamId(Shop.SecretStream);
        meter.Expect(await HasSecretAsync(), "The event lacks the value that is to be redacted.");
        var report = await book.Admin.RedactAsync(new RedactionRequest(stream, [1], [new RedactedField("note")], "A card number"));
        meter.Expect(!await HasSecretAsync(), $"The redacted event still has its value. {report}");

        ValueTask<bool> HasSecretAsync() =>
            book.Streams.ReadAsync(stream).AnyAsync(e => e.Data.Span.IndexOf(Encoding.UTF8.GetBytes(Shop.Secret)) >= 0);
    }

    private async Task CheckAsync(Book book)
    {
        await SettleAsync(book);
        meter.Failures.AddRange(await Shop.CompareAsync(book, _orders));
        var backups = new BackupPlace(Under.Folder(Backups));
        meter.Expect((await backups.ListAsync()).Count == 1, "The backup is not listed.");
        meter.Failures.AddRange(await backups.VerifyAsync());
    }
}
