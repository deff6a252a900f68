using System.Security.Cryptography;
using Daybook.Scheduling;
using Daybook.Subjects;

namespace Daybook.Testing.Compliance;

/// <summary>The contract tests that every <see cref="ISubjectKeyStore"/> must pass.</summary>
public abstract class SubjectKeyStoreCompliance : ComplianceSuite
{
    private static readonly string[] s_names = ["ann", "Ann", "änn", "a'nn", "a\"nn", "%", "_", "ann ", "\U0001F600"];
    private static readonly DateTimeOffset s_noon = new(2026, 5, 1, 12, 0, 0, TimeSpan.Zero);

    /// <summary>
    /// Opens the store under test. The first call in a test returns an empty store, and later calls open the same store as another process
    /// would. The suite does not dispose of it.
    /// </summary>
    protected abstract ValueTask<ISubjectKeyStore> OpenStoreAsync();

    /// <summary>
    /// Checks that if a second encryption key is added for the same person (data subject), the store keeps the first key.
    /// </summary>
    public async Task First_key_of_a_subject_stays()
    {
        var store = await OpenStoreAsync();
        Expect.Equal(0, (await store.FindAsync(["ann", "bob"])).Count);
        var (first, second) = (NewKey("ann"), NewKey("ann"));
        ExpectKey(first, (await store.AddAsync([first])).Single());
        var kept = await (await OpenStoreAsync()).AddAsync([second, NewKey("bob")]);
        Expect.Equal(2, kept.Count);
        ExpectKey(first, kept.Single(key => key.Subject == "ann"));
        ExpectKey(first, (await store.FindAsync([first.Subject, "carl"])).Single());
    }

    /// <summary>Checks that the names that identify people (data subjects) are compared exactly, and may contain any character.</summary>
    public async Task Subjects_differ_by_every_character()
    {
        var store = await OpenStoreAsync();
        SubjectKey[] keys = [.. s_names.Select(NewKey)];
        await store.AddAsync(keys);
        foreach (var key in keys)
            ExpectKey(key, (await store.FindAsync([key.Subject])).Single());
    }

    /// <summary>
    /// Checks that a person's erased encryption key is gone for every process, and that no new key can be added for that person.
    /// </summary>
    public async Task Erased_key_never_comes_back()
    {
        var store = await OpenStoreAsync();
        await store.AddAsync([NewKey("ann"), NewKey("bob")]);
        ExpectForgotten(await store.EraseAsync("ann", s_noon));
        ExpectForgotten(await store.EraseAsync("ann", s_noon.AddDays(1)));
        ExpectForgotten((await store.AddAsync([NewKey("ann")])).Single());
        ExpectForgotten((await (await OpenStoreAsync()).FindAsync(["ann"])).Single());
        Expect.True((await store.FindAsync(["bob"])).Single().ForgottenAt is null);
    }

    /// <summary>
    /// Checks that a person (data subject) who has no encryption key yet can be marked as erased, and cannot get a key afterwards.
    /// </summary>
    public async Task Subject_without_a_key_can_be_forgotten()
    {
        var store = await OpenStoreAsync();
        ExpectForgotten(await store.EraseAsync("ann", s_noon));
        ExpectForgotten((await store.AddAsync([NewKey("ann")])).Single());
    }

    /// <summary>
    /// Checks that paging through the people whose encryption keys were erased returns each one once, even while more keys are being
    /// erased.
    /// </summary>
    public async Task Forgotten_are_listed_in_order()
    {
        var (store, seen) = (await OpenStoreAsync(), new List<string>());
        Expect.Equal(0, (await store.ForgottenAsync(0)).Count);
        Expect.Equal(0, await store.CountForgottenAsync());
        var erasing = Task.WhenAll(Enumerable.Range(0, 40).Select(EraseAsync));
        for (var isLast = false; !isLast; seen.AddRange((await store.ForgottenAsync(seen.Count)).Select(key => key.Subject)))
            isLast = erasing.IsCompleted;
        await erasing;
        Expect.Equal(40, seen.Distinct().Count());
        Expect.Equal(40, seen.Count);
        Expect.Equal(40, await store.CountForgottenAsync());
    }

    /// <summary>Checks that paging through the data subjects returns each one exactly once.</summary>
    public async Task All_subjects_are_listed()
    {
        var (store, seen) = (await OpenStoreAsync(), new List<SubjectKey>());
        Expect.Equal(0, (await store.ListAsync("")).Count);
        SubjectKey[] keys = [.. s_names.Concat(Enumerable.Range(0, 2000).Select(number => $"s{number}")).Select(NewKey)];
        await store.AddAsync(keys);
        await store.EraseAsync("zoe", s_noon);
        while (await store.ListAsync(seen.Count == 0 ? "" : seen[^1].Subject) is { Count: > 0 } next)
            seen.AddRange(next);
        ExpectForgotten(seen.Single(key => key.Subject == "zoe"));
        Expect.Equal(keys.Length + 1, seen.Count);
        foreach (var (expected, actual) in keys.OrderBy(key => key.Subject, StringComparer.Ordinal)
            .Zip(seen.Where(key => key.Subject != "zoe").OrderBy(key => key.Subject, StringComparer.Ordinal)))
            ExpectKey(expected, actual);
    }

    /// <summary>Checks that deleting people (data subjects) removes their names too, and keeps the numbering of erased keys.</summary>
    public async Task Deleted_subjects_lose_their_names()
    {
        var store = await OpenStoreAsync();
        await store.AddAsync([NewKey("ann"), NewKey("bob"), NewKey("cy")]);
        await store.EraseAsync("bob", s_noon);
        await store.DeleteAsync(["ann", "bob", "nobody"], s_noon);
        var other = await OpenStoreAsync();
        Expect.Equal(0, (await other.FindAsync(["ann", "bob", "nobody"])).Count);
        Expect.Equal("cy", (await other.ListAsync("")).Single(key => key.ForgottenAt is null).Subject);
        Expect.Equal("daybook.keys/removed-1", (await other.ForgottenAsync(0)).Single().Subject);
    }

    private async Task EraseAsync(int number)
    {
        await Scheduler.ThreadPool.YieldAsync();
        await (await OpenStoreAsync()).EraseAsync($"s{number}", s_noon);
    }

    private static SubjectKey NewKey(string subject) => new(subject, RandomNumberGenerator.GetBytes(32));

    private static void ExpectKey(SubjectKey expected, SubjectKey actual)
    {
        Expect.Equal(expected.Subject, actual.Subject);
        Expect.Bytes(expected.Key, actual.Key);
        Expect.True(actual.ForgottenAt is null);
    }

    private static void ExpectForgotten(SubjectKey actual)
    {
        Expect.True(actual.Key.IsEmpty);
        Expect.Equal(s_noon, actual.ForgottenAt);
    }
}
