using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Faults;
using Daybook.Testing.Time;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Tests.Partitions;

/// <summary>The stores and the owner answer within the call, so a recovery point is over when the turn that began it is.</summary>
public sealed class RecoveryPointWriterTests
{
    private const int Every = 1000;
    private readonly InlineScheduler _scheduler = new();
    private readonly FaultyLedgerStore _ledgers = new(new MemoryLedgerStore());
    private readonly MemoryCoordinator _coordinator = new();
    private readonly List<string> _reports = [];
    private JournalOffset _next;

    private JobSupervisor Jobs => field ??= new(_scheduler, new ManualTime());

    [Fact]
    public async Task Recovery_point_is_due_so_many_records_after_the_last_even_if_another_writer_took_that()
    {
        var journal = await TakeOverAsync();
        foreach (var (next, expected) in new (long, long?)[] { (999, null), (1000, 1000), (1999, 1000), (2000, 2000) })
        {
            EndTurn(WriterOf(journal), next);
            Assert.Equal(expected, journal.Manifest.RecoveryPoint?.Offset.Value);
        }
        Assert.Empty(_reports);
    }

    [Theory, InlineData(99, null), InlineData(100, 100L)]
    public async Task Owner_that_leaves_takes_a_last_one_unless_few_records_have_come(long next, long? expected)
    {
        var journal = await TakeOverAsync();
        var writer = WriterOf(journal);
        Task[] waiting = [writer.TakeLastAsync(), writer.TakeLastAsync()];

        EndTurn(writer, next);
        Assert.All(waiting, task => Assert.True(task.IsCompletedSuccessfully));
        EndTurn(writer, next + Every);

        Assert.Equal(expected, journal.Manifest.RecoveryPoint?.Offset.Value);
    }

    [Fact]
    public async Task Recovery_point_that_cannot_be_written_is_reported_and_deleted_and_the_next_is_taken()
    {
        var journal = await TakeOverAsync();
        var writer = WriterOf(journal);
        _ledgers.FailAppends();
        EndTurn(writer, Every);
        Assert.Equal(JobState.Failing, Assert.Single(Jobs.Status()).State);
        Assert.Equal([journal.Ledger], await _ledgers.ListAsync().ToListAsync());
        Assert.Null(journal.Manifest.RecoveryPoint);

        _ledgers.StopFailing();
        EndTurn(writer, 2 * Every);
        Assert.NotNull(journal.Manifest.RecoveryPoint);
    }

    [Fact]
    public async Task J2_recovery_point_that_finds_a_later_owner_stops_its_own()
    {
        var writer = WriterOf(await TakeOverAsync());
        await TakeOverAsync();
        EndTurn(writer, Every);
        Assert.Equal(["stop VersionMismatch"], _reports);
    }

    [Fact]
    public async Task Recovery_point_that_a_stopping_owner_cuts_short_is_no_failure()
    {
        var writer = new RecoveryPointWriter(await TakeOverAsync(), new PartitionLimits { RecoveryPointEvery = Every },
            input => ((Request)input).Fail(new DaybookException(ErrorCode.Closed, "closed")), _ => { }, Jobs, NullLogger.Instance, default)
        {
            FlushHeads = () => default,
            IsStopping = () => true,
        };

        EndTurn(writer, Every);

        Assert.Equal(JobState.Idle, Assert.Single(Jobs.Status()).State);
    }

    private async Task<Journal> TakeOverAsync() =>
        await new JournalTakeover(_ledgers, _coordinator, new JournalIdentity(default, 1, default), _scheduler)
            .RunAsync(new Epoch(1), default);

    private RecoveryPointWriter WriterOf(Journal journal) =>
        new(journal, new PartitionLimits { RecoveryPointEvery = Every }, Capture,
            e => _reports.Add($"stop {e.Code}"), Jobs, NullLogger.Instance, default) { FlushHeads = () => default };

    private void EndTurn(RecoveryPointWriter writer, long next) => writer.StartIfDue(_next = new JournalOffset(next));

    private void Capture(PartitionInput input)
    {
        var request = (CaptureRequest)input;
        var capture = request.Capture ?? new RecoveryPointCapture(new PartitionState(10), _next, request.Ledger);
        request.Answer(new CapturedSlice(capture, capture.Next(new Epoch(1))));
    }
}
