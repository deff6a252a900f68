using Daybook.Postgres.Raw;
using Daybook.Postgres.Store;
using Daybook.Postgres.Subjects;
using Daybook.Postgres.Tests.Books;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers.Debian;
using Daybook.Subjects;
using Npgsql;

namespace Daybook.Postgres.Tests.Roles;

/// <summary>Two logins are members of the role that an administrator has given the rights.</summary>
[Collection(SharedPostgresCollection.Name), Integration]
public sealed class SharedRoleTests(SharedPostgres postgres)
{
    private readonly string _app = $"App {Guid.NewGuid():N}";
    private string _admin = "";

    private string App => $"\"{_app}\"";

    [SkippableTheory(typeof(MissingToolException)), InlineData(true), InlineData(false)]
    public async Task Second_login_uses_every_kind_of_read_model_and_the_keys_after_the_first_was_dropped(bool isScripted)
    {
        await CreateRolesAsync();
        await Sql.ExecuteAsync(_admin, isScripted ? PostgresSchema.Script(role: _app) : $"create schema daybook authorization {App}; " +
            $"create schema daybook_store authorization {App}; create schema daybook_keys authorization {App}");

        foreach (var (login, events) in new[] { ("january", 1), ("february", 2) })
        {
            var options = OpenedParts.OptionsFor(As(login)) with { MigratesSchema = !isScripted };
            await using (var book = await KindsBook.StartAsync(builder => builder.UsePostgres(options), isInPostgres: true))
            {
                await book.SpeakAsync();
                await LostReadModelTests.ExpectAsync(events, () => Sql.QueryAsync(As(login), LostReadModelTests.Counts), book);
            }
            var keys = new PostgresSubjectKeyStore($"{As(login)};Pooling=false");
            await keys.AddAsync([new SubjectKey(login, new byte[32])]);
            Assert.NotNull((await keys.EraseAsync(login, DateTimeOffset.UnixEpoch)).ForgottenAt);
            await Sql.ExecuteAsync(_admin, $"drop role \"{_app} {login}\""); // fails if it owns anything
        }
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Only_what_Daybook_creates_goes_to_the_role_and_gets_its_default_privileges()
    {
        await CreateRolesAsync();
        await Sql.ExecuteAsync(_admin, PostgresSchema.Script(role: _app) +
            $"alter default privileges for role {App} in schema daybook grant select on tables to public");
        await Sql.ExecuteAsync(As("january"), "create table daybook.private (n int)");

        await SpeakAsync("january");

        Assert.Equal($"private|{_app} january|False projection_heard|{_app}|True", await Sql.QueryAsync(_admin,
            "select relname, pg_get_userbyid(relowner), has_table_privilege('public', oid, 'select') from pg_class " +
            "where relname in ('private', 'projection_heard') order by 1"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task Tables_of_another_login_stay_its_own_and_the_error_names_the_remedy()
    {
        await CreateRolesAsync();
        await Sql.ExecuteAsync(_admin, PostgresSchema.Script(role: _app));
        await SpeakAsync("january");
        await Sql.ExecuteAsync(_admin, $"reassign owned by {App} to \"{_app} january\""); // as earlier releases left them
        await SpeakAsync("january");

        await OpenedParts.FailsAsync(ErrorCode.StoreFailed, "REASSIGN OWNED", () => SpeakAsync("february"));

        await Sql.ExecuteAsync(_admin, $"reassign owned by \"{_app} january\" to {App}");
        Assert.Equal(3, await SpeakAsync("february"));
    }

    [SkippableFact(typeof(MissingToolException))]
    public async Task What_a_projection_creates_in_a_batch_goes_to_the_role()
    {
        await CreateRolesAsync();
        await Sql.ExecuteAsync(_admin, PostgresSchema.Script(role: _app));
        await using var book = await new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(As("january")))
            .AddHandlers(typeof(TalkHandlers)).AddRawProjection<Creating>().OpenAsync();

        var spoken = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Speak("one", "words"), new CommandId(Guid.NewGuid())));
        await book.Projections.WaitForAsync("creating", spoken.Position);

        Assert.Equal($"{_app}|0", await Sql.QueryAsync(_admin,
            $"select pg_get_userbyid(relowner), (select count(*) from pg_shdepend where refobjid = '\"{_app} january\"'::regrole " +
            "and deptype = 'o') from pg_class where relname = 'late'"));
    }

    private async Task<int?> SpeakAsync(string login)
    {
        await using var book = await new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(As(login)))
            .AddHandlers(typeof(TalkHandlers)).AddProjection<Hearing, Heard>().OpenAsync();
        var spoken = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Speak("one", "words"), new CommandId(Guid.NewGuid())));
        await book.Projections.WaitForAsync("heard", spoken.Position);
        return (await book.ReadModel<Heard>().GetAsync("all"))?.Count;
    }

    private async Task CreateRolesAsync()
    {
        _admin = await postgres.DatabaseAsync();
        await Sql.ExecuteAsync(_admin, $"""
            create role {App}; create role "{_app} january" login in role {App}; create role "{_app} february" login in role {App};
            grant create on database {new NpgsqlConnectionStringBuilder(_admin).Database} to {App}
            """);
    }

    private string As(string login) => new NpgsqlConnectionStringBuilder(_admin) { Username = $"{_app} {login}" }.ConnectionString;

    [Projection("creating")]
    internal sealed class Creating : IRawProjection
    {
        public ValueTask CreateAsync(NpgsqlConnection connection, string schema, CancellationToken cancellationToken = default) => default;

        public async ValueTask ApplyAsync(
            NpgsqlConnection connection, string schema, ProjectionBatch batch, CancellationToken cancellationToken = default) =>
            await connection.QueryAsync($"""
                do $$ begin
                    create type {schema}.mood as enum ('calm');
                    create table {schema}.late (id serial, mood {schema}.mood);
                    create function {schema}.one(n int) returns int language sql as 'select 1';
                    create view {schema}.moods as select mood from {schema}.late;
                exception when duplicate_object then null;
                end $$
                """);
    }
}
