using System.Globalization;
using Daybook.Orleans.Silo;
using Daybook.Servers.Histories;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Clients that pay between purses of their own, and readers in every silo and in the client that query those purses.</summary>
internal sealed class PurseQueries(SiloCluster cluster)
{
    /// <summary>The reader that does not wait, which shows that the checker can tell.</summary>
    public const string Impatient = "client, allowing stale results";

    private const int Payers = 4, PursesOfPayer = 8;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private readonly int[][] _owned = [.. cluster.Silos.Select(_ => Array.Empty<int>())];
    private volatile bool _isResting;

    public CurrentQueryChecker Checker { get; } = new(recent: Payers * PursesOfPayer);

    /// <summary>Whether no payment begins. Queries go on.</summary>
    public bool IsResting
    {
        get => _isResting;
        set => _isResting = value;
    }

    /// <summary>The readers whose queries must be current.</summary>
    public IEnumerable<string> Readers => Enumerable.Range(0, _owned.Length)
        .SelectMany(silo => new[] { ReaderOf(silo, "totals"), ReaderOf(silo, "counts") }).Append("client");

    /// <summary>The partitions of a silo, as of its last response.</summary>
    public int[] OwnedBy(int silo) => Volatile.Read(ref _owned[silo]);

    /// <summary>Ends when it is stopped, or with the first failure.</summary>
    public async Task RunAsync(CancellationToken over)
    {
        Task[] loops =
        [
            .. Enumerable.Range(0, Payers).Select(payer => PayAsync(payer, over)),
            .. Enumerable.Range(0, _owned.Length).Select(silo => RepeatAsync(() => QueryInAsync(silo), over)),
            RepeatAsync(() => Checker.QueryAsync("client", keys => cluster.Totals.ChangesAsync(keys, total => total.Changes)), over),
            RepeatAsync(
                () => Checker.QueryAsync(Impatient, keys => cluster.Totals.AllowStale().ChangesAsync(keys, total => total.Changes)), over),
        ];
        await foreach (var ended in Task.WhenEach(loops))
            await ended;
    }

    private static string ReaderOf(int silo, string model) => $"silo {silo}, {model}";

    private static int[] Numbers(string text) =>
        Array.ConvertAll(text.Split(' ', StringSplitOptions.RemoveEmptyEntries), word => int.Parse(word, CultureInfo.InvariantCulture));

    private static async Task RepeatAsync(Func<Task> step, CancellationToken over)
    {
        while (!over.IsCancellationRequested)
        {
            await step();
            await Task.Delay(s_pause, CancellationToken.None);
        }
    }

    private async Task PayAsync(int payer, CancellationToken over)
    {
        var random = new Random(payer);
        string[] purses = [.. Enumerable.Range(0, PursesOfPayer).Select(purse => $"c{payer}p{purse}")];
        foreach (var purse in purses)
            await SendAsync(new Fill(purse, 1_000_000), purse);
        await RepeatAsync(() =>
        {
            random.Shuffle(purses);
            return IsResting ? Task.CompletedTask
                : random.Next(2) == 0 ? SendAsync(new Fill(purses[0], 1), purses[0])
                : SendAsync(new Pay(purses[0], purses[1], 1), purses[0], purses[1]);
        }, over);
    }

    private Task SendAsync<TCommand>(TCommand command, params string[] purses)
        where TCommand : notnull => Checker.SendAsync(purses, () => cluster.Book.SettleAsync(command, new CommandId(Guid.NewGuid())));

    private async Task QueryInAsync(int silo)
    {
        await Checker.QueryAsync(ReaderOf(silo, "totals"), keys => AskAsync(silo, "totals", keys));
        await Checker.QueryAsync(ReaderOf(silo, "counts"), keys => AskAsync(silo, "counts", keys));
    }

    /// <summary>A frozen silo finds the line as soon as it runs again, before it has heard that it was replaced.</summary>
    private async Task<int[]> AskAsync(int silo, string model, string[] keys)
    {
        var process = cluster.Silos[silo].Process;
        string[] fields;
        try
        {
            await process.WriteLineAsync($"{model} {string.Join(' ', keys)}");
            fields = (await process.ReadLineAsync("queried|")).Split('|', 4);
        }
        catch (Exception e) when (e is IOException or InvalidOperationException)
        {
            Volatile.Write(ref _owned[silo], []);
            throw new DaybookException(ErrorCode.Closed, "The silo has ended.", e);
        }
        Volatile.Write(ref _owned[silo], Numbers(fields[1]));
        if (fields is [_, _, var code, var message])
            throw new DaybookException(Enum.Parse<ErrorCode>(code), message);
        return Numbers(fields[2]);
    }
}
