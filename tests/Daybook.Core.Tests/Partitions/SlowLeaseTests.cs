using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Memory;
using Daybook.Scheduling;
using Daybook.Servers;
using Daybook.Testing.Time;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Tests.Partitions;

/// <summary>The only process of a book waits long for its lease.</summary>
public sealed class SlowLeaseTests
{
    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task Lone_process_does_not_blame_another_one(bool isHolderAlready)
    {
        var (time, readiness) = (new ManualTime(), new BookReadiness(Scheduler.ThreadPool));
        var coordinator = new SlowCoordinator(isHolderAlready);
        await using var storage = new Opening<StoredBook>(
            "store", _ => new(new StoredBook(new MemoryLedgerStore(), coordinator)), readiness, Scheduler.ThreadPool, time,
            NullLogger.Instance);
        storage.Start();
        await using var ownership = new BookOwnership(storage, readiness, Scheduler.ThreadPool, time);
        var acquiring = ownership.AcquireAsync(default).AsTask();

        time.Advance(await time.NextTimerAsync());
        var again = await time.NextTimerAsync();
        Assert.False(readiness.StandingBy.IsCompleted);
        time.Advance(again);

        Assert.Contains("has not been granted yet", (await readiness.StandingBy).Message, StringComparison.Ordinal);
        Assert.Null(ownership.Owner);
        coordinator.Granted.SetResult();
        await acquiring.WaitAsync(Wait.Limit);
        Assert.Null(ownership.Why);
    }

    private sealed class SlowCoordinator(bool isHolderAlready) : ICoordinator
    {
        private readonly MemoryCoordinator _inner = new();

        public TaskCompletionSource Granted { get; } = new();

        public async ValueTask<ILease> AcquireAsync(string name, CancellationToken cancellationToken = default)
        {
            var lease = isHolderAlready ? await _inner.AcquireAsync(name, cancellationToken) : null;
            await Granted.Task;
            return lease ?? await _inner.AcquireAsync(name, cancellationToken);
        }

        public ValueTask<string?> HolderOfAsync(string name, CancellationToken cancellationToken = default) =>
            _inner.HolderOfAsync(name, cancellationToken);

        public ValueTask<CoordinationRecord?> ReadAsync(string key, CancellationToken cancellationToken = default) =>
            _inner.ReadAsync(key, cancellationToken);

        public ValueTask<CoordinationRecord> CreateAsync(
            string key, ReadOnlyMemory<byte> value, CancellationToken cancellationToken = default) =>
            _inner.CreateAsync(key, value, cancellationToken);

        public ValueTask<CoordinationRecord> UpdateAsync(
            string key, ReadOnlyMemory<byte> value, long expectedVersion, CancellationToken cancellationToken = default) =>
            _inner.UpdateAsync(key, value, expectedVersion, cancellationToken);

        public ValueTask DeleteAsync(string key, long expectedVersion, CancellationToken cancellationToken = default) =>
            _inner.DeleteAsync(key, expectedVersion, cancellationToken);

        public ValueTask<IReadOnlyList<string>> ListAsync(string prefix, CancellationToken cancellationToken = default) =>
            _inner.ListAsync(prefix, cancellationToken);
    }
}
