using System.Security.Cryptography;
using Daybook.Postgres.Subjects;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Daybook.Subjects;
using Daybook.Testing.Compliance;
using Npgsql;

namespace Daybook.Postgres.Tests.Subjects;

[Collection(SharedPostgresCollection.Name)]
public sealed class PostgresSubjectKeyStoreTests(SharedPostgres postgres) : SubjectKeyStoreCompliance
{
    private string? _database;

    public static TheoryData<string> Statements => [.. StatementsOf<SubjectKeyStoreCompliance>()];

    [SkippableTheory(typeof(MissingToolException)), MemberData(nameof(Statements)), Integration]
    public Task Holds(string statement) => RunAsync(statement);

    [Fact]
    public async Task Server_that_is_away_is_transient()
    {
        var store = new PostgresSubjectKeyStore("Host=127.0.0.1;Port=1;Username=nobody;Timeout=1");
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await store.FindAsync(["ann"]));
        Assert.True(refused.IsTransient);
        Assert.Contains("daybook_keys", refused.Message, StringComparison.Ordinal);
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Erased_key_leaves_the_file_although_an_older_snapshot_is_open()
    {
        var (store, ann, bob) = (await OpenStoreAsync(), NewKey("ann"), NewKey("bob"));
        await store.AddAsync([ann, bob]);
        await using var old = await ConnectAsync();
        await ScalarAsync(old, "begin isolation level repeatable read; select 1");
        await store.EraseAsync("ann", DateTimeOffset.UnixEpoch);

        await using var admin = await ConnectAsync();
        await ScalarAsync(admin, "checkpoint");
        var file = (byte[])(await ScalarAsync(admin, "select pg_read_binary_file(pg_relation_filepath('daybook_keys.subject_keys'))"))!;
        Assert.Equal((false, true), (file.AsSpan().IndexOf(ann.Key.Span) >= 0, file.AsSpan().IndexOf(bob.Key.Span) >= 0));
        Assert.Equal(1L, await ScalarAsync(old, "select count(key) from daybook_keys.subject_keys")); // as a dump would see it
    }

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Role_that_only_owns_the_schema_writes_synchronously_whatever_its_default()
    {
        var role = $"keys_{Guid.NewGuid():N}";
        _database = await postgres.DatabaseAsync();
        await using var admin = await ConnectAsync();
        await ScalarAsync(admin, $"create role {role}; create schema daybook_keys authorization {role}");
        var store = new PostgresSubjectKeyStore($"{_database};Options=-c role={role} -c synchronous_commit=off");
        Assert.Empty(await store.FindAsync(["ann"]));
        await ScalarAsync(admin, "alter table daybook_keys.subject_keys add check (current_setting('synchronous_commit') = 'on')");
        Assert.Single(await store.AddAsync([NewKey("ann")]));
        Assert.NotNull((await store.EraseAsync("ann", DateTimeOffset.UnixEpoch)).ForgottenAt);
    }

    private static SubjectKey NewKey(string subject) => new(subject, RandomNumberGenerator.GetBytes(32));

    private static async Task<object?> ScalarAsync(NpgsqlConnection connection, string sql)
    {
        await using var command = new NpgsqlCommand(sql, connection);
        return await command.ExecuteScalarAsync();
    }

    private async Task<NpgsqlConnection> ConnectAsync()
    {
        var connection = new NpgsqlConnection($"{_database};Pooling=false");
        await connection.OpenAsync();
        return connection;
    }

    protected override async ValueTask<ISubjectKeyStore> OpenStoreAsync() =>
        new PostgresSubjectKeyStore(_database ??= await postgres.DatabaseAsync());
}
