using Daybook.Projections;
using Daybook.Testing.Compliance;

namespace Daybook.Embedded.Tests.Sqlite;

/// <summary>Partitions and projections that write to one file at the same time.</summary>
public sealed class SqliteSharingTests
{
    [Fact]
    public async Task Partitions_that_come_together_are_folded_together_and_one_that_fails_fails_alone()
    {
        await using var books = new SqliteBooks();
        var gathered = new TaskCompletionSource();
        object[] bodies = [new Added(1, "a"), new Broken("a"), new Added(2, "a")];
        for (var partition = 0; partition < bodies.Length; partition++)
            await books.Writer.StartAsync(new PartitionId(partition), new Epoch(1));

        var writes = bodies.Select((body, partition) => ((IGroupedWriter)books.Writer)
            .ApplyAsync(SqliteBooks.Batch(0, body) with { Partition = new PartitionId(partition) }, gathered.Task, default).AsTask())
            .ToList();
        gathered.SetResult();

        await Assert.ThrowsAsync<PoisonEventException>(() => writes[1]);
        await Task.WhenAll(writes[0], writes[2]);
        Assert.Equal(new Tally(3, 2), await books.Model.GetAsync("a"));
        Assert.Equal("1 0 1", books.Query("SELECT next_offset FROM daybook_checkpoints ORDER BY partition"));
    }

    [Fact]
    public async Task J8_projection_whose_code_does_not_return_holds_up_no_other()
    {
        await using var books = new SqliteBooks();
        using var gated = new Gated();
        var slow = books.Sink.Writer(gated);
        await slow.StartAsync(default, new Epoch(1));
        await books.Writer.StartAsync(default, new Epoch(1));
        var late = Task.Run(() => slow.ApplyAsync(SqliteBooks.Batch(0, "a")).AsTask());
        await gated.Reached;

        await books.Writer.ApplyAsync(SqliteBooks.Batch(0, new Added(1, "a"))).AsTask().WaitAsync(Wait.Limit);

        gated.Open();
        await late;
        Assert.Equal(new Tally(0, 1), await books.Sink.ReadModel(gated).GetAsync("all"));
    }

    [Theory, InlineData(0, 2), InlineData(1, 1)]
    public async Task F8_what_another_process_writes_during_a_fold_is_not_overwritten(int partition, int epoch)
    {
        await using var books = new SqliteBooks();
        await using var other = books.Open();
        using Gated gated = new(), open = new();
        open.Open();
        await books.Sink.Writer(gated).StartAsync(default, new Epoch(1));
        var late = Task.Run(() => books.Sink.Writer(gated).ApplyAsync(SqliteBooks.Batch(0, "a")).AsTask());
        await gated.Reached;

        await other.Writer(open).StartAsync(new PartitionId(partition), new Epoch(epoch));
        await other.Writer(open)
            .ApplyAsync(SqliteBooks.Batch(0, "b", "c") with { Partition = new PartitionId(partition), Epoch = new Epoch(epoch) });
        gated.Open();

        var isOvertaken = partition == 0;
        var failure = await Record.ExceptionAsync(() => late);
        Assert.Equal(isOvertaken, failure is DaybookException { Code: ErrorCode.StaleEpoch });
        Assert.Equal(new Tally(0, isOvertaken ? 2 : 3), await other.ReadModel(open).GetAsync("all"));
    }

    [Projection("gated")]
    private sealed class Gated : IDocumentProjection<Tally>, IDisposable
    {
        private readonly TaskCompletionSource _reached = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly ManualResetEventSlim _open = new();

        internal Task Reached => _reached.Task;

        internal void Open() => _open.Set();

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Tally Apply(string key, Tally? document, ProjectedEvent projected)
        {
            _reached.TrySetResult();
            _open.Wait(Wait.Limit);
            return new Tally(0, (document?.Count ?? 0) + 1);
        }

        public void Dispose() => _open.Dispose();
    }
}
