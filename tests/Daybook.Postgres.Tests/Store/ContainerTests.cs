using Daybook.Hosting;
using Daybook.Postgres.Subjects;
using Daybook.Postgres.Tests.Books;
using Daybook.Postgres.Tests.Support;
using Daybook.Projections;
using Daybook.Servers;
using Daybook.Servers.Debian;
using Daybook.Subjects;
using Daybook.Testing;
using Daybook.Testing.Scenarios;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Npgsql;

namespace Daybook.Postgres.Tests.Store;

/// <summary>A book takes its data sources from the container, where Aspire registers them as singletons.</summary>
[Collection(SharedPostgresCollection.Name)]
public sealed class ContainerTests(SharedPostgres postgres)
{
    private static readonly Func<PostgresOptions, PostgresOptions> s_forTests = options =>
        options with { RequiresFsync = false, LeaseTime = TimeSpan.FromMinutes(10) };

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Books_use_the_plain_and_the_keyed_data_source()
    {
        var (plain, keyed) = (await postgres.DatabaseAsync(), await postgres.DatabaseAsync());
        for (var run = 1; run <= 2; run++)
        {
            var builder = Host.CreateEmptyApplicationBuilder(null);
            builder.AddDaybook(book => book.UsePostgres(s_forTests).WithTalks());
            builder.AddDaybook("other", book => book.UsePostgres(Keyed("archive"), s_forTests).WithTalks());
            builder.Services.AddSingleton(_ => NpgsqlDataSource.Create(plain))
                .AddKeyedSingleton("archive", (_, _) => NpgsqlDataSource.Create(keyed));
            using var host = builder.Build(); // it is disposed of without being stopped
            await host.StartAsync();

            Assert.Equal((run, run), (await SpeakAsync(host, null, $"{run}"), await SpeakAsync(host, "other", $"{run}")));
        }
        Assert.Equal(("1|True", "1|True"), (await CountsAsync(plain, "daybook_keys"), await CountsAsync(keyed, "daybook_keys")));
    }

    [SkippableTheory(typeof(MissingToolException)), InlineData(false), InlineData(true), Integration]
    public async Task Read_models_and_keys_alone_come_from_the_container(bool isKeyed)
    {
        var database = await postgres.DatabaseAsync();
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var key = isKeyed ? "reads" : null;
        builder.Services.AddKeyedSingleton(key, (_, _) => NpgsqlDataSource.Create(database));
        builder.AddDaybook(book => (isKeyed ? book.UseMemory().UsePostgresProjections(Keyed(key))
                : book.UseMemory().UsePostgresProjections())
            .UseSubjectKeys(services => PostgresSubjectKeyStore.Create(Keyed(key)(services), "own_keys")).WithTalks());
        using var host = builder.Build();
        await host.StartAsync();

        Assert.Equal(1, await SpeakAsync(host, null, "17"));
        Assert.Equal("1|True", await CountsAsync(database, "own_keys"));
    }

    [Fact]
    public async Task Container_disposes_of_the_book_before_the_services_that_it_took()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton<Vault>();
        builder.AddDaybook(book => book.UseMemory().UseSubjectKeys(services => services.GetRequiredService<Vault>().Keys));
        Vault vault;
        using (var host = builder.Build())
        {
            var status = host.Services.GetRequiredService<IBookStatus>(); // after the start, this would put the book first again
            await host.StartAsync();
            vault = host.Services.GetRequiredService<Vault>();
            vault.Book = status;
        }

        Assert.Equal(ErrorCode.Closed, Assert.IsType<DaybookException>(vault.ErrorAtDisposal).Code);
    }

    [Theory]
    [InlineData("book", "NpgsqlDataSource"), InlineData("keyed", "NpgsqlDataSource"), InlineData("null", "returned null")]
    [InlineData("read models", "NpgsqlDataSource"), InlineData("keys", "ISubjectKeyStore"), InlineData("wrapping", "IKeyProvider")]
    [InlineData("multiplexing", "Multiplexing=true")]
    public async Task Missing_or_unfit_service_fails_the_start_and_is_named(string part, string named)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddKeyedSingleton("unfit", (_, _) => NpgsqlDataSource.Create("Host=127.0.0.1;Multiplexing=true"));
        builder.AddDaybook(book => (part switch
        {
            "book" => book.UsePostgres(),
            "keyed" => book.UsePostgres(Keyed("misspelled")),
            "null" => book.UsePostgres(services => services.GetService<NpgsqlDataSource>()!),
            "read models" => book.UseMemory().UsePostgresProjections(),
            "keys" => book.UseMemory().UseSubjectKeys(services => services.GetRequiredService<ISubjectKeyStore>()),
            "wrapping" => book.UseMemory().UseSubjectKeys(_ => new MemorySubjectKeyStore(), all => all.GetRequiredService<IKeyProvider>()),
            _ => book.UsePostgres(Keyed("unfit")),
        }).WithTalks());
        using var host = builder.Build();

        var error = await Assert.ThrowsAsync<DaybookException>(async () =>
        {
            await host.StartAsync();
            await host.Services.GetRequiredService<IBookStatus>().ReadyAsync(); // a slow start does not wait for the error
        });

        Assert.Equal(ErrorCode.InvalidArgument, error.Code);
        Assert.Contains(named, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Book_without_a_container_is_told_to_get_one()
    {
        var error = await Assert.ThrowsAsync<DaybookException>(async () => await new DaybookBuilder().UsePostgres().OpenAsync());

        Assert.Contains("pass the services to OpenAsync", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Builder_does_not_keep_the_services_of_one_container_for_another()
    {
        var builder = new DaybookBuilder().UseMemory().UseSubjectKeys(_ => new MemorySubjectKeyStore());
        await using var one = new ServiceCollection().BuildServiceProvider();
        await using var other = new ServiceCollection().BuildServiceProvider();
        await (await builder.OpenAsync(one)).DisposeAsync();

        var error = await Assert.ThrowsAsync<DaybookException>(async () => await builder.OpenAsync(other));

        Assert.Contains("another container", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Scenario_of_the_registration_needs_no_data_source() =>
        await ProcessScenario.For(book => book.UsePostgres().WithTalks()).When(new RegisterGuest("17", "Ann"))
            .ThenState<Guest>("17", guest => guest.Name == "Ann");

    [Fact]
    public void Wrong_options_fail_at_once_and_a_null_literal_still_means_the_connection_string()
    {
        Assert.Throws<DaybookException>(() => new DaybookBuilder().UsePostgres(options => options with { Schema = "My Shop" }));
        Assert.Throws<DaybookException>(() => new DaybookBuilder().UsePostgres(options => options with { ConnectionString = "Host=db" }));
        Assert.True(new DaybookBuilder().UsePostgresProjections(null!).HasProjectionSink);
        Assert.Throws<ArgumentNullException>(() => new DaybookBuilder().UsePostgres(dataSource: null!));
        Assert.Throws<ArgumentNullException>(() => new DaybookBuilder().UseSubjectKeys(null!));
    }

    private static Func<IServiceProvider, NpgsqlDataSource> Keyed(string? key) =>
        services => services.GetRequiredKeyedService<NpgsqlDataSource>(key);

    private static async Task<int?> SpeakAsync(IHost host, string? key, string guest)
    {
        await host.Services.GetRequiredKeyedService<IBookStatus>(key).ReadyAsync().AsTask().WaitAsync(Wait.Limit);
        var book = host.Services.GetRequiredKeyedService<IDaybook>(key);
        await book.SendAsync(new RegisterGuest(guest, "Ann"), new CommandId(Guid.NewGuid()));
        await book.SendAsync(new Speak("a", "words"), new CommandId(Guid.NewGuid()));
        await book.WaitUntilSettledAsync(Wait.Limit);
        return (await host.Services.GetRequiredKeyedService<IReadModel<Heard>>(key).GetAsync("all"))?.Count;
    }

    private static async Task<string?> CountsAsync(string database, string keys)
    {
        await using var source = NpgsqlDataSource.Create(database);
        await using var connection = await source.OpenConnectionAsync();
        return await connection.QueryAsync(
            $"select (select count(*) from daybook.projection_spoken), (select count(*) > 0 from {keys}.subject_keys)");
    }

    private sealed class Vault : IDisposable
    {
        public MemorySubjectKeyStore Keys { get; } = new();

        public IBookStatus? Book { get; set; }

        public Exception? ErrorAtDisposal { get; private set; }

        public void Dispose() => ErrorAtDisposal = Record.Exception(() => Book?.Partitions);
    }
}
