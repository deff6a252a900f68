using Daybook.Releases.Atomic;
using Daybook.Releases.Tests.Support;
using Microsoft.Data.Sqlite;

namespace Daybook.Releases.Tests.Books;

/// <summary>Transaction positions that a release has stored: for an atomic projection in SQLite, and for an application's reader.</summary>
public sealed class AtomicTests
{
    public static TheoryData<string, string> Books => Fixture.Of("atomic");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Atomic_projection_continues_from_its_position(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await AtomicAssert.ContinuesAsync((AtomicSample)fixture.Sample, await PositionInAsync(fixture.Sample.BookFolder));
    }

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Reader_gets_exactly_the_transactions_after_each_stored_checkpoint(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        var checkpoints = ((AtomicSample)fixture.Sample).Checkpoints;
        Assert.Equal(fixture.Sample.Steps.Count(), checkpoints.Count);
        if (Version.Parse(release) < new Version(0, 5, 0)) // in the book's order, the sample's commands do not overlap
            Assert.Contains(checkpoints, each => each.Position.Contains('.', StringComparison.Ordinal)); // it holds a record back
        await using var book = await fixture.Sample.OpenAsync();

        foreach (var (index, (_, position)) in checkpoints.Index())
        {
            var rest = await book.Streams.ReadTransactionsAsync(TransactionPosition.Parse(position)).ToListAsync();
            Assert.Equal(checkpoints.Skip(index + 1).Select(each => each.Command).Order(), rest.Select(t => t.CommandId.Value).Order());
            Assert.All(rest, transaction => Assert.True(transaction.IsComplete));
        }
    }

    private static async Task<object?> PositionInAsync(string folder)
    {
        await using var connection = new SqliteConnection($"Data Source={Path.Combine(folder, "read-models.db")};Pooling=false");
        await connection.OpenAsync();
        await using var select = new SqliteCommand("SELECT position FROM daybook_positions", connection);
        return await select.ExecuteScalarAsync();
    }
}
