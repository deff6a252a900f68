using Bank.Import;
using Bank.ReadModels;
using Bank.Tests.Import;
using Daybook;
using Daybook.Projections;
using Daybook.Projections.Memory;
using Daybook.Testing.Time;

namespace Bank.Tests.ReadModels;

public sealed class ReadModelClockTests
{
    private readonly ManualTime _time = new();

    [Fact]
    public async Task A_read_model_that_keeps_failing_is_reported_instead_of_waited_for()
    {
        var projections = new StuckProjections();
        var waiting = Clock(projections).CatchUpAsync();
        projections.FailedAttempts = 5;
        _time.Advance(await _time.NextTimerAsync());
        projections.FailedAttempts = 6;
        _time.Advance(await _time.NextTimerAsync());

        var error = await Assert.ThrowsAsync<DaybookException>(() => waiting);
        Assert.Equal("The read model 'balances' makes no progress: the disk is full", error.Message);
    }

    [Fact]
    public async Task A_slow_read_model_is_waited_for()
    {
        var projections = new StuckProjections();
        var waiting = Clock(projections).CatchUpAsync();
        _time.Advance(await _time.NextTimerAsync());
        Assert.False(waiting.IsCompleted);
        projections.Passed.SetResult();
        await waiting;
    }

    [Fact]
    public async Task Every_partition_of_the_last_import_command_is_waited_for()
    {
        var file = await Journal.BeancountAsync([.. Enumerable.Range(1, 30).SelectMany(i => new[] { $"{i} A {i} U", $"{i} B -{i} U" })]);
        await using var book = await new DaybookBuilder().UseMemory().AddBankHandlers()
            .AddProjection<MovementLog, LoggedMovement>().OpenAsync();
        var import = await new Importer(book, new Delivery(book, TimeProvider.System)).ImportAsync([file]);
        foreach (var position in import.Positions)
            await book.Projections.WaitForAsync("movement_log", position);
        var projections = new StuckProjections();
        projections.Passed.SetResult();

        await new ReadModelClock(book, projections, book.ReadModel<LoggedMovement>(), _time).CatchUpAsync();

        Assert.InRange(import.Positions.Count, 4, int.MaxValue); // more than those of the two accounts and the coordinator
        Assert.All(import.Positions, position => Assert.Contains(position.Partition, projections.Awaited));
    }

    private ReadModelClock Clock(StuckProjections projections) =>
        new(new ScriptedBook(), projections, new MemoryProjectionWriter<LoggedMovement>(new MovementLog()), _time);

    private sealed class StuckProjections : IProjections
    {
        public int FailedAttempts { get; set; }

        public TaskCompletionSource Passed { get; } = new();

        public HashSet<PartitionId> Awaited { get; } = [];

        public IReadOnlyList<ProjectionStatus> Status =>
        [
            new ProjectionStatus
            {
                Projection = new ProjectionId("balances", 1), Partition = new PartitionId(0), State = ProjectionState.Retrying,
                Checkpoint = new JournalOffset(0), Head = new JournalOffset(7), Error = "the disk is full", FailedAttempts = FailedAttempts,
            },
        ];

        public ValueTask WaitForAsync(string projection, Position position, CancellationToken cancellationToken = default)
        {
            Awaited.Add(position.Partition);
            return new(Passed.Task);
        }

        public void Retry(string projection, PartitionId partition) => throw new InvalidOperationException();

        public void Skip(string projection, Position position) => throw new InvalidOperationException();
    }
}
