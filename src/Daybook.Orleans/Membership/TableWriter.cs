using Daybook.ZooKeeper;
using Daybook.ZooKeeper.Recipes;

namespace Daybook.Orleans.Membership;

/// <summary>Writes rows, and finds out what became of a write whose answer was lost.</summary>
internal sealed class TableWriter(ClusterNodes nodes)
{
    /// <summary>Writes a row if nothing has changed since the table and the row were read.</summary>
    /// <param name="entry">The row.</param>
    /// <param name="table">The version of the table that was read.</param>
    /// <param name="before">The version of the row that was read; null to insert one.</param>
    /// <returns>False when others have written since; then this write is not carried out, now or later.</returns>
    /// <exception cref="ZooKeeperException">ZooKeeper cannot be reached, or it refuses. The row may have been written.</exception>
    /// <exception cref="InDoubtException">The answer was lost and the row was written more than once since.</exception>
    public Task<bool> WriteAsync(MembershipEntry entry, int table, int? before)
    {
        var ahead = nodes.Clock.Ahead;
        var write = new RowWrite(MembershipRow.Of(entry, nodes.Sessions.Options.Scheduler.NewId(), ahead), table, before);
        var operations = OperationsOf(write, entry.SiloAddress, MembershipRow.Heartbeat(entry, ahead));
        var isRepeated = false;
        return nodes.AskAsync(async client =>
        {
            while (true)
            {
                if (isRepeated && await JudgeAsync(client, write, entry.SiloAddress).ConfigureAwait(false) is { } outcome)
                    return outcome;
                var mayHaveBeenWritten = isRepeated;
                isRepeated = true;
                if (await TryAsync(client, operations).ConfigureAwait(false))
                    return true;
                if (!mayHaveBeenWritten)
                    return false;
            }
        });
    }

    /// <summary>Deletes rows and changes the table's version with them; does nothing when there are none.</summary>
    public async Task DeleteAsync(TableReader reader, Func<MembershipEntry, bool> which)
    {
        while (true)
        {
            var table = await reader.ReadAsync().ConfigureAwait(false);
            var silos = table.Members.Select(row => row.Item1).Where(which).Select(entry => entry.SiloAddress).ToArray();
            if (silos.Length == 0)
                return;
            ZooKeeperOperation[] operations =
            [
                new ZooKeeperOperation.Set(nodes.Table, default, table.Version.Version),
                .. silos.Select(silo => new ZooKeeperOperation.Delete(nodes.Row(silo))),
                .. silos.Select(silo => new ZooKeeperOperation.Delete(nodes.Heartbeat(silo))),
            ];
            await nodes.AskAsync(client => TryAsync(client, operations)).ConfigureAwait(false);
        }
    }

    private ZooKeeperOperation[] OperationsOf(RowWrite write, SiloAddress silo, byte[] time)
    {
        var (row, heartbeat) = (nodes.Row(silo), nodes.Heartbeat(silo));
        var table = new ZooKeeperOperation.Set(nodes.Table, default, write.Table);
        return write.Before is { } before
            ? [table, new ZooKeeperOperation.Set(row, write.Row.ToBytes(), before), new ZooKeeperOperation.Set(heartbeat, time)]
            : [table, new ZooKeeperOperation.Create(row, write.Row.ToBytes()), new ZooKeeperOperation.Create(heartbeat, time)];
    }

    /// <returns>False when something else was expected to be there.</returns>
    private static async Task<bool> TryAsync(ZooKeeperClient client, IReadOnlyList<ZooKeeperOperation> operations)
    {
        try
        {
            await client.MultiAsync(operations).ConfigureAwait(false);
            return true;
        }
        catch (ZooKeeperMultiException e) when (e.Error is ZooKeeperError.BadVersion or ZooKeeperError.NodeExists or ZooKeeperError.NoNode)
        {
            return false;
        }
    }

    private async Task<bool?> JudgeAsync(ZooKeeperClient client, RowWrite write, SiloAddress silo)
    {
        await client.SyncAsync(nodes.Table).ConfigureAwait(false);
        var table = await client.GetAsync(nodes.Table).ConfigureAwait(false);
        var row = await client.GetAsync(nodes.Row(silo)).OrNullAsync().ConfigureAwait(false);
        return write.Judge(table.Stat.Version, row is null ? null : (MembershipRow.Read(silo, row.Data), row.Stat.Version));
    }
}
