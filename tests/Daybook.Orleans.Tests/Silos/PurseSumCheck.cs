using Daybook.Orleans.Silo;
using Daybook.Projections;
using Npgsql;

namespace Daybook.Orleans.Tests.Silos;

/// <summary>Checks that <see cref="PurseSums"/> got every change once, which it cannot if any commit had part of a payment.</summary>
internal static class PurseSumCheck
{
    /// <param name="postgres">Where the read models are.</param>
    /// <param name="totals">A read model that is known to be complete.</param>
    public static async Task RunAsync(string postgres, IReadModel<PurseTotal> totals)
    {
        var changes = (await totals.QueryAsync().ToArrayAsync()).Sum(purse => purse.Value.Changes - 1L);
        await using var source = NpgsqlDataSource.Create(postgres);
        await using var parked = source.CreateCommand(
            "select min(error) from daybook.runs where projection = 'purse_sum' and state = 'Parked'");
        await using var counted = source.CreateCommand("select coalesce(max(changes), 0) from daybook.projection_purse_sum");
        await Wait.UntilAsync(
            async () =>
            {
                Assert.Null(await parked.ExecuteScalarAsync() as string);
                return (long)(await counted.ExecuteScalarAsync())! >= changes;
            },
            $"the atomic projection had all {changes:N0} changes");
        Assert.Equal(changes, await counted.ExecuteScalarAsync());
    }
}
