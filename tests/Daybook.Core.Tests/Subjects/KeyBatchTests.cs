using System.Collections.Concurrent;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Subjects;

/// <summary>Commands that need keys at the same time share their calls to the key store.</summary>
public sealed class KeyBatchTests
{
    private const int Customers = 100;
    private readonly HeldKeys _keys = new();

    [Fact]
    public async Task New_subjects_share_a_commit()
    {
        await using var book = await new Shop { Keys = _keys }.OpenAsync();

        await Task.WhenAll(await RegisterAsync(book));

        Assert.InRange(_keys.Commits, 1, Customers / 10);
        for (var i = 0; i < Customers; i++)
            Assert.Equal($"name {i}", (await book.ReadAsync<Customer>($"c{i}")).State?.Name);
    }

    [Fact]
    public async Task Subject_that_the_store_rejects_fails_only_its_own_command()
    {
        await using var book = await new Shop { Keys = _keys }.OpenAsync();
        _keys.Rejected = "customer/c70";

        foreach (var (i, sent) in (await RegisterAsync(book)).Index())
        {
            if (i == 70)
                Assert.Equal(ErrorCode.StoreFailed, (await Assert.ThrowsAsync<DaybookException>(() => sent)).Code);
            else
                Assert.IsType<Outcome.Accepted>(await sent);
        }
    }

    [Fact]
    public async Task Cold_aggregate_loads_the_keys_of_its_events_together()
    {
        var shop = new Shop { Keys = _keys };
        await using (var book = await shop.OpenAsync(builder => builder.AddHandlers(typeof(GuestHandlers))))
            await Task.WhenAll(Enumerable.Range(0, Customers).Select(i => book.Insist(new Sign("all", $"c{i}"))));
        await using var reopened = await shop.OpenAsync(builder => builder.AddHandlers(typeof(GuestHandlers)));
        var before = _keys.Lookups;

        Assert.Equal(Customers, (await reopened.ReadAsync<GuestBook>("all")).State?.Names);

        Assert.InRange(_keys.Lookups - before, 1, 5);
    }

    /// <summary>Holds the store's commits until every command has found that its key is missing.</summary>
    private async Task<Task<Outcome>[]> RegisterAsync(Book book)
    {
        await book.Send(new Register("first", "First", "Bonn"));
        var store = new TaskCompletionSource();
        (_keys.Adding, _keys.Commits) = (store.Task, 0);
        var sent = Enumerable.Range(0, Customers).Select(i => book.Send(new Register($"c{i}", $"name {i}", "Bonn")).AsTask()).ToArray();
        await Wait.UntilAsync(() => Enumerable.Range(0, Customers).All(i => _keys.Sought.ContainsKey($"customer/c{i}")), "all were sought");
        store.SetResult();
        return sent;
    }

    private sealed record Sign(string GuestBook, string Guest);

    [EventType("shop.signed.v1")]
    private sealed record Signed([DataSubject("customer")] string Guest, [PersonalData] string? Name);

    private sealed record GuestBook(int Names)
    {
        public static GuestBook Create(Signed e) => new GuestBook(0).Apply(e);

        public GuestBook Apply(Signed e) => new(Names + (e.Name is null ? 0 : 1));
    }

    private static class GuestHandlers
    {
        public static Decision Handle(Sign c, GuestBook? guestBook) => Decision.Emit(new Signed(c.Guest, "A guest"));
    }

    private sealed class HeldKeys : ISubjectKeyStore
    {
        private readonly MemorySubjectKeyStore _keys = new();
        private int _commits;
        private int _lookups;

        public int Commits { get => _commits; set => _commits = value; }

        public int Lookups => _lookups;

        public ConcurrentDictionary<string, bool> Sought { get; } = [];

        public Task Adding { get; set; } = Task.CompletedTask;

        public string? Rejected { get; set; }

        public bool IsShared => false;

        public ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects,
            CancellationToken cancellationToken = default)
        {
            Interlocked.Increment(ref _lookups);
            foreach (var subject in subjects)
                Sought[subject] = true;
            return _keys.FindAsync(subjects, cancellationToken);
        }

        public async ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys,
            CancellationToken cancellationToken = default)
        {
            Interlocked.Increment(ref _commits);
            await Adding.WaitAsync(cancellationToken);
            return keys.Any(key => key.Subject == Rejected)
                ? throw new DaybookException(ErrorCode.StoreFailed, "The name is too long.")
                : await _keys.AddAsync(keys, cancellationToken);
        }

        public ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken = default) =>
            _keys.EraseAsync(subject, at, cancellationToken);

        public ValueTask DeleteAsync(
            IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken = default) =>
            _keys.DeleteAsync(subjects, at, cancellationToken);

        public ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken = default) =>
            _keys.ListAsync(after, cancellationToken);

        public ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken = default) =>
            _keys.ForgottenAsync(after, cancellationToken);
    }
}
