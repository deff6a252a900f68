using Daybook.Core.Features;
using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Subjects;
using Daybook.Testing.Time;
using Microsoft.Extensions.Logging.Abstractions;

namespace Daybook.Core.Tests.Subjects;

/// <summary>What a book does when its key store fails, or has lost keys.</summary>
public sealed class KeyStoreFaultTests
{
    private readonly FailingKeys _keys = new();

    [Fact]
    public async Task Command_that_needs_a_key_is_refused_as_transient_while_the_store_fails()
    {
        await using var book = await new Shop { Keys = _keys }.OpenAsync();
        var id = Books.NewId();
        _keys.Failure = new DaybookException(ErrorCode.Unavailable, "The store is away.");
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.SendAsync(new Register("ann", "Ann", "Bonn"), id));
        Assert.True(refused.IsTransient);
        Assert.Contains("The store is away.", refused.Message, StringComparison.Ordinal);
        Assert.IsType<Outcome.Accepted>(await book.Send(new Register("bob", null, "(erased)"))); // has nothing to encrypt

        _keys.Failure = new TimeoutException("Too slow.");
        refused = await Assert.ThrowsAsync<DaybookException>(async () => await book.SendAsync(new Register("ann", "Ann", "Bonn"), id));
        Assert.True(refused.IsTransient);

        _keys.Failure = null;
        Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Register("ann", "Ann", "Bonn"), id));
        Assert.Equal(2, await book.Streams.ReadAllAsync().CountAsync());
    }

    [Fact]
    public async Task Stream_is_read_while_the_store_fails_and_only_deserializing_reports_that()
    {
        var shop = new Shop { Keys = _keys };
        await using (var before = await shop.OpenAsync())
            await before.Send(new Register("ann", "Ann", "Bonn"));
        await using var book = await shop.OpenAsync();
        _keys.Failure = new DaybookException(ErrorCode.Unavailable, "The store is away.");

        var recorded = await book.Streams.ReadAsync(Shop.Ann).SingleAsync();

        Assert.Equal("shop.registered.v1", recorded.Type);
        Assert.Contains("The store is away.", Assert.Throws<DaybookException>(recorded.Deserialize).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Command_that_waits_for_a_key_holds_no_lock()
    {
        await using var book = await new Shop { Keys = _keys }.OpenAsync();
        await book.Send(new Register("ann", null, "(erased)")); // has nothing to encrypt
        var store = new TaskCompletionSource();
        _keys.Adding = store.Task;

        var rename = book.SendAsync(new Rename("ann", "Ann"), Books.NewId()).AsTask();
        Assert.IsType<Outcome.Accepted>(await book.Send(new Discount("ann", 5)));
        Assert.False(rename.IsCompleted);
        store.SetResult();

        Assert.Equal(new StreamVersion(3), Assert.IsType<Outcome.Accepted>(await rename).Version);
    }

    [Fact]
    public async Task Partition_without_an_owner_delays_keys_and_does_not_stop_the_projections_of_others()
    {
        await using var book = await new Shop { Keys = _keys }.OpenAsync();
        var ownerless = book.Checked with { StorageAsync = _ => throw new DaybookException(ErrorCode.NotOwner, "Partition 1.") };
        await using var check = new KeyStoreCheck(ownerless, new SubjectKeyRing(_keys), false, NullLogger.Instance, default);

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await check.BeforeLoadingAsync(default));

        Assert.Equal(FailureKind.Retry, ProjectionFailures.Of(error));
    }

    [Fact]
    public async Task Failed_erasure_leaves_everything_as_it_was()
    {
        await using var book = await new Shop { Keys = _keys }.OpenAsync();
        await book.Send(new Register("ann", "Ann", "Bonn"));
        _keys.Failure = new DaybookException(ErrorCode.Unavailable, "The store is away.");
        await Assert.ThrowsAsync<DaybookException>(async () => await book.PersonalData.ForgetAsync(Shop.Ann));
        Assert.Equal("Ann", (await book.ReadAsync<Customer>("ann")).State?.Name);
    }

    [Fact]
    public async Task Lost_key_is_an_error_and_not_an_erasure()
    {
        var shop = new Shop();
        await using (var book = await shop.OpenAsync())
            await book.Send(new Register("ann", "Ann", "Bonn"));
        var other = new Shop { Keys = new MemorySubjectKeyStore(), Ledgers = shop.Ledgers, Coordinator = shop.Coordinator };
        await using var reopened = await other.OpenAsync(builder => builder.AllowMissingSubjectKeys());
        var lost = await Assert.ThrowsAsync<DaybookException>(async () => await reopened.ReadAsync<Customer>("ann"));
        Assert.Equal(ErrorCode.Corrupted, lost.Code);
        Assert.All(["customer/ann", "another key store"], text => Assert.Contains(text, lost.Message, StringComparison.Ordinal));

        await reopened.PersonalData.ForgetAsync(Shop.Ann);
        Assert.Equal(new Customer(null, "(erased)"), (await reopened.ReadAsync<Customer>("ann")).State);
    }

    [Fact]
    public async Task Erasure_by_another_process_is_followed()
    {
        var (time, keys) = (new ManualTime(), new FailingKeys { IsShared = true });
        await using var book = await new Shop { Keys = keys }.OpenAsync(time: time);
        await book.Send(new Register("ann", "Ann", "Bonn"));
        await keys.EraseAsync(Shop.Ann.Value, time.GetUtcNow());
        while ((await book.ReadAsync<Customer>("ann")).State?.Name is not null)
            time.Advance(TimeSpan.FromSeconds(1));
        Assert.IsType<Outcome.Rejected>(await book.Send(new Rename("ann", "Anna")));
    }

    [Fact]
    public async Task Personal_data_cannot_be_read_while_nobody_knows_who_was_forgotten()
    {
        var (time, keys) = (new ManualTime(), new FailingKeys { IsShared = true });
        await using var book = await new Shop { Keys = keys }.OpenAsync(time: time);
        await book.Send(new Register("ann", "Ann", "Bonn"));
        await book.Send(new Discount("ann", 5));
        keys.Failure = new DaybookException(ErrorCode.Unavailable, "The store is away.");
        DaybookException? refused = null;
        while (refused is null)
        {
            time.Advance(TimeSpan.FromSeconds(1));
            refused = await Record.ExceptionAsync(async () => await book.ReadAsync<Customer>("ann")) as DaybookException;
        }
        Assert.True(refused.IsTransient);
        keys.Failure = null;
        Customer? read = null;
        await Wait.UntilAsync(
            async () => await Record.ExceptionAsync(async () => read = (await book.ReadAsync<Customer>("ann")).State) is null,
            "the book has stopped forgetting keys");
        Assert.Equal(new Customer("Ann", "Bonn", 5), read);
    }

    [Fact]
    public async Task Forgetting_waits_for_the_other_processes()
    {
        var (time, keys) = (new ManualTime(), new FailingKeys { IsShared = true });
        await using var book = await new Shop { Keys = keys }.OpenAsync(time: time);
        var begun = time.GetUtcNow();
        var forgetting = book.PersonalData.ForgetAsync(Shop.Ann, new RemovalOptions { Force = true }).AsTask();
        await Wait.UntilAsync(async () => await keys.FindAsync([Shop.Ann.Value], default) is [_], "the key is erased");
        while (time.GetUtcNow() - begun < ForgottenSubjects.Bound)
        {
            Assert.False(forgetting.IsCompleted);
            Assert.Equal(0, await book.Streams.ReadAllAsync().CountAsync());
            time.Advance(TimeSpan.FromSeconds(1));
        }
        await Wait.UntilAsync(() =>
        {
            time.Advance(TimeSpan.FromSeconds(1));
            return forgetting.IsCompleted;
        }, "the other processes have had their time");
        await forgetting;
        Assert.Equal(3, await book.Streams.ReadAllAsync().CountAsync());
    }

    private sealed class FailingKeys : ISubjectKeyStore
    {
        private readonly MemorySubjectKeyStore _keys = new();

        public Exception? Failure { get; set; }

        /// <summary>New keys wait for it.</summary>
        public Task Adding { get; set; } = Task.CompletedTask;

        public bool IsShared { get; init; }

        private MemorySubjectKeyStore Keys => Failure is null ? _keys : throw Failure;

        public ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects,
            CancellationToken cancellationToken = default) =>
            Keys.FindAsync(subjects, cancellationToken);

        public async ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys,
            CancellationToken cancellationToken = default)
        {
            await Adding.WaitAsync(cancellationToken);
            return await Keys.AddAsync(keys, cancellationToken);
        }

        public ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default) =>
            Keys.EraseAsync(subject, at, cancellationToken);

        public ValueTask DeleteAsync(
            IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default) =>
            Keys.DeleteAsync(subjects, at, cancellationToken);

        public ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default) =>
            Keys.ListAsync(after, cancellationToken);

        public ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default) =>
            Keys.ForgottenAsync(after, cancellationToken);
    }
}
