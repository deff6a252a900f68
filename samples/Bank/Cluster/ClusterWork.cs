using Bank.Accounts;
using Bank.Amounts;
using Bank.Http;
using Bank.Import;

namespace Bank.Cluster;

/// <summary>Work for the silos: the import of the shipped journal, then payments between a few accounts until the end.</summary>
internal sealed class ClusterWork(Importer importer, Delivery delivery, Throughput throughput, TimeProvider time)
{
    private const int Payers = 16;
    private static readonly Currency s_euro = new("EUR");
    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    private ImportProgress _import;
    private volatile bool _isImported;
    private volatile string? _failure;

    public async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await importer.ImportAsync(await FirstRun.ReadFilesAsync(cancellationToken), OnImported, cancellationToken);
            _isImported = true;
            await Task.WhenAll(Enumerable.Range(0, Payers).Select(payer => OpenAsync(AccountOf(payer), cancellationToken)));
            await Task.WhenAll(Enumerable.Range(0, Payers).Select(payer => PayAsync(payer, cancellationToken)));
        }
        catch (Exception e) when (!cancellationToken.IsCancellationRequested)
        {
            _failure = e.Message;
        }
    }

    /// <summary>The progress of the import, and how many commands the silos have decided.</summary>
    public override string ToString() => _failure ??
        $"{(_isImported ? "Imported" : "Importing")} {_import.Done:N0} of {_import.Total:N0} entries; " +
        $"{throughput.PerSecond()[^1]:N0} commands a second, {throughput.Total:N0} in total";

    private static AccountId AccountOf(int payer) => new($"Payer {payer % Payers + 1}");

    private void OnImported(ImportProgress progress)
    {
        throughput.Count();
        if (progress.Done > _import.Done)
            _import = progress;
    }

    private async Task OpenAsync(AccountId account, CancellationToken cancellationToken)
    {
        await SendAsync(new Open(account, [s_euro]), cancellationToken);
        await SendAsync(new Deposit(account, s_euro, 1000), cancellationToken);
    }

    /// <summary>Pays the next account. An account without money is refused until it is paid.</summary>
    private async Task PayAsync(int payer, CancellationToken cancellationToken)
    {
        for (var amount = 1; ; amount = amount % 10 + 1)
        {
            await SendAsync(new Transfer(AccountOf(payer), AccountOf(payer + 1), s_euro, amount), cancellationToken);
            await Task.Delay(s_pause, time, cancellationToken);
        }
    }

    private async Task SendAsync<TCommand>(TCommand command, CancellationToken cancellationToken)
        where TCommand : notnull
    {
        await delivery.SendAsync(command, new CommandId(Guid.CreateVersion7()), cancellationToken);
        throughput.Count();
    }
}
