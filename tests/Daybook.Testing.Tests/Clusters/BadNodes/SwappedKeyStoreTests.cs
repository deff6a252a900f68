using Daybook.Subjects;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>The address of the key store leads to another one while the book is open.</summary>
public sealed class SwappedKeyStoreTests
{
    [Theory, InlineData(true), InlineData(false)]
    public void Deletion_of_a_tenant_waits_for_the_right_store(bool hasOtherKeys)
    {
        var right = new MemorySubjectKeyStore();
        var keys = new SwappedKeys { Store = right };
        var settings = new ClusterSettings
        {
            Nodes = 1,
            FaultEvery = Timeout.InfiniteTimeSpan,
            BookOfNode = (_, _) => new DaybookBuilder().AddHandlers(typeof(PupilHandlers)).UseSubjectKeys(keys),
        };
        SimulatedCluster.Run(0, new DaybookBuilder(), async cluster =>
        {
            var book = await cluster.RestAsync().ConfigureAwait(false);
            if (hasOtherKeys)
                await book.SendAsync(new Enroll("bob", "Bob"), cluster.NewId()).ConfigureAwait(false);
            await book.ForTenant("school").SendAsync(new Enroll("ann", "Ann"), cluster.NewId()).ConfigureAwait(false);
            Assert.Contains(await right.ListAsync("").ConfigureAwait(false), IsOfAnn);

            keys.Store = new MemorySubjectKeyStore();
            Task stuck = book.Admin.DeleteTenantAsync("school").AsTask();
            await stuck.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            Assert.Contains("The key store lacks", stuck.Exception?.InnerException?.Message, StringComparison.Ordinal);

            keys.Store = right;
            await book.Admin.DeleteTenantAsync("school").ConfigureAwait(false);
            Assert.DoesNotContain(await right.ListAsync("").ConfigureAwait(false), IsOfAnn);
        }, settings);
    }

    private static bool IsOfAnn(SubjectKey key) => key.Subject.EndsWith("/ann", StringComparison.Ordinal) && !key.Key.IsEmpty;

    private sealed class SwappedKeys : ISubjectKeyStore
    {
        public required MemorySubjectKeyStore Store { get; set; }

        public bool IsShared => true;

        public ValueTask<IReadOnlyList<SubjectKey>> FindAsync(IReadOnlyCollection<string> subjects, CancellationToken cancellationToken) =>
            Store.FindAsync(subjects, cancellationToken);

        public ValueTask<IReadOnlyList<SubjectKey>> AddAsync(IReadOnlyCollection<SubjectKey> keys, CancellationToken cancellationToken) =>
            Store.AddAsync(keys, cancellationToken);

        public ValueTask<SubjectKey> EraseAsync(string subject, DateTimeOffset at, CancellationToken cancellationToken) =>
            Store.EraseAsync(subject, at, cancellationToken);

        /// <summary>Loses the response, so that the book checks the store again without these keys.</summary>
        public async ValueTask DeleteAsync(IReadOnlyCollection<string> subjects, DateTimeOffset at, CancellationToken cancellationToken)
        {
            await Store.DeleteAsync(subjects, at, cancellationToken).ConfigureAwait(false);
            throw new DaybookException(ErrorCode.Unavailable, "The connection was lost.");
        }

        public ValueTask<IReadOnlyList<SubjectKey>> ListAsync(string after, CancellationToken cancellationToken) =>
            Store.ListAsync(after, cancellationToken);

        public ValueTask<IReadOnlyList<SubjectKey>> ForgottenAsync(int after, CancellationToken cancellationToken) =>
            Store.ForgottenAsync(after, cancellationToken);
    }
}
