using System.Globalization;
using Daybook.Core.Partition;

namespace Daybook.Testing.Tests.Lives;

/// <summary>Makes the records of a book old enough to be deleted. The work of a short life rarely does that by itself.</summary>
internal sealed class Aging(Life life)
{
    private const int FewestFillers = 2 * CommandMemory.Window, MostFillers = 64;

    private static readonly TimeSpan s_rolling = TimeSpan.FromMilliseconds(10);

    private int _fillers;

    private Deployment Deployment => life.Deployment;

    /// <summary>Expiry deletes from closed ledgers whose newest event is old enough.</summary>
    public async Task ForExpiryAsync()
    {
        await CloseLedgersAsync();
        Deployment.Calendar.Skip(Sensors.Kept.Days + 1);
    }

    /// <summary>Truncation deletes closed ledgers before the recovery point and the window of commands.</summary>
    public async Task ForTruncationAsync()
    {
        await CloseLedgersAsync();
        var others = Deployment.Book.Partitions.Select(status => status.Partition).Where(partition => partition != Customers.Partition);
        await Task.WhenAll(others.Select(FillAsync));
    }

    private Task CloseLedgersAsync()
    {
        foreach (var status in Deployment.Book.Partitions)
            Deployment.Book.OwnerOf(status.Partition).Post(new LedgerAged());
        return Deployment.PauseAsync(s_rolling);
    }

    /// <summary>Sends readings of a sensor that the model does not compare.</summary>
    private async Task FillAsync(PartitionId partition)
    {
        var (owner, map) = (Deployment.Book.OwnerOf(partition), Deployment.Site.Layout.Map);
        var sensor = Enumerable.Range(0, int.MaxValue).Select(number => $"spare{number}")
            .First(key => map.Of(StreamId.For("sensor", key)) == partition);
        var head = owner.Feed.Head;
        for (var sent = 0; sent < MostFillers && (sent < FewestFillers || !HasRecoveryPoint()); sent++)
        {
            var id = CommandId.From("filler", (++_fillers).ToString(CultureInfo.InvariantCulture));
            await life.Clients.SendAsync([new SentCommand(new Measure(sensor, 1), id, "accepted")]);
        }

        bool HasRecoveryPoint() => owner.Journal.Manifest.RecoveryPoint?.Offset >= head;
    }
}
