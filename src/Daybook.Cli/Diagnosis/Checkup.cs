using System.Diagnostics;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Core.Operations;
using Daybook.ZooKeeper;
using Npgsql;

namespace Daybook.Cli.Diagnosis;

/// <summary>Runs checks and remembers what each found, or what is wrong.</summary>
internal sealed class Checkup
{
    private readonly List<CheckReport> _done = [];

    /// <summary>The checks so far.</summary>
    public IReadOnlyList<CheckReport> Done => _done;

    public void Add(CheckReport check) => _done.Add(check);

    /// <param name="what">What is checked.</param>
    /// <param name="check">Returns what it found; fails with what is wrong.</param>
    /// <returns>Whether it is right; what depends on it need not be checked otherwise.</returns>
    public async Task<bool> RunAsync(string what, Func<Task<string>> check)
    {
        var began = Stopwatch.GetTimestamp();
        try
        {
            var found = await check().ConfigureAwait(false);
            Add(new CheckReport(what, true, string.Create(CultureInfo.InvariantCulture,
                $"{found} ({Stopwatch.GetElapsedTime(began).TotalMilliseconds:N0} ms)")));
            return true;
        }
        catch (Exception e) when (e is DaybookException or ZooKeeperException or NpgsqlException or IOException
            or UnauthorizedAccessException)
        {
            Add(new CheckReport(what, false, e.Message));
            return false;
        }
    }

    /// <summary>Does what a takeover does, with a lease, a record and a ledger that belong to no book and are deleted afterwards.</summary>
    public Task<bool> RehearseAsync(BookAddress.Stored address, CancellationToken cancellationToken) =>
        RunAsync("leases, records and ledgers", async () =>
        {
            await using var stores = await address.ChooseExisting().Setup.OpenStoresAsync(cancellationToken).ConfigureAwait(false);
            await BookDoctor.RehearseAsync(stores, cancellationToken).ConfigureAwait(false);
            return "created, written, taken over and deleted";
        });
}

/// <summary>A check, as <c>daybook doctor --json</c> shows it.</summary>
/// <param name="Check">What was checked.</param>
/// <param name="IsSound">Whether nothing is wrong with it.</param>
/// <param name="Detail">What was found, or what is wrong and what to do.</param>
internal sealed record CheckReport(string Check, bool IsSound, string Detail);
