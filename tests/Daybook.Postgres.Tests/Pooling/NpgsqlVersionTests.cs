using System.Reflection;
using System.Reflection.Metadata;
using System.Reflection.Metadata.Ecma335;
using System.Reflection.PortableExecutable;
using System.Runtime.Loader;
using System.Text;
using Daybook.Postgres.Pooling;
using Daybook.Postgres.Schema;
using Daybook.Postgres.Tests.Outbox;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Npgsql;

namespace Daybook.Postgres.Tests.Pooling;

/// <summary>What Daybook needs of Npgsql beyond its documentation, in each major version that the package allows.</summary>
public sealed class NpgsqlVersionTests
{
    private static readonly NextNpgsql s_next = new();

    [Fact]
    public void Next_version_has_every_member_that_the_package_calls()
    {
        var package = s_next.LoadFromAssemblyName(typeof(PostgresOptions).Assembly.GetName());
        using var file = new PEReader(File.OpenRead(package.Location));
        var metadata = file.GetMetadataReader();

        var members = metadata.MemberReferences
            .Where(member => metadata.GetMemberReference(member).Parent is { Kind: HandleKind.TypeReference } type
                && metadata.GetString(metadata.GetTypeReference((TypeReferenceHandle)type).Namespace)
                    .StartsWith("Npgsql", StringComparison.Ordinal))
            .Select(member => package.ManifestModule.ResolveMember(MetadataTokens.GetToken(member))!);

        Assert.Equal([11], members.Select(member => member.Module.Assembly.GetName().Version!.Major).Distinct());
    }

    [Fact]
    public void Internal_members_for_the_copy_of_a_data_source_exist()
    {
        using var source = NpgsqlDataSource.Create("Host=127.0.0.1");
        Assert.Null(DataSourceCopy.ObstacleOf(source));
    }

    /// <summary>The error needs a cancellation at one exact moment, so the test looks for its text.</summary>
    [Fact]
    public void Message_of_a_connection_that_is_out_of_sync_exists() => Assert.True(
        File.ReadAllBytes(typeof(NpgsqlConnection).Assembly.Location).AsSpan()
            .IndexOf(Encoding.Unicode.GetBytes("Received unexpected backend message")) >= 0);

    [SkippableFact(typeof(MissingToolException)), Integration]
    public async Task Book_works_and_errors_are_recognized_by_their_messages()
    {
        await using var server = await PostgresServer.StartAsync();
        await using (var book = await new DaybookBuilder().UsePostgres(server.ConnectionString, o => o with { RequiresFsync = false })
            .AddHandlers(typeof(DiaryHandlers)).OpenAsync())
            Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Jot("d", "a"), CommandId.From("jot", "1")));

        await using var source = NpgsqlDataSource.Create($"{server.ConnectionString};Maximum Pool Size=1;Timeout=3");
        await using var held = await source.OpenConnectionAsync();
        Assert.False(ClientErrors.IsOfNetwork(await Assert.ThrowsAsync<NpgsqlException>(() => source.OpenConnectionAsync().AsTask())));

        await using var anonymous = new NpgsqlConnection(await server.RequirePasswordAsync("secret"));
        var refused = await Assert.ThrowsAsync<NpgsqlException>(anonymous.OpenAsync);
        Assert.StartsWith("No password has been provided", refused.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(nameof(Internal_members_for_the_copy_of_a_data_source_exist))]
    [InlineData(nameof(Message_of_a_connection_that_is_out_of_sync_exists))]
    public Task Next_version_has_the_same_internals(string test) => s_next.RunAsync(typeof(NpgsqlVersionTests), test);

    [SkippableTheory(typeof(MissingToolException)), Soak]
    [InlineData(typeof(NpgsqlVersionTests), nameof(Book_works_and_errors_are_recognized_by_their_messages))]
    [InlineData(typeof(SpareConnectionTests),
        nameof(SpareConnectionTests.Spares_trust_the_root_certificate_and_do_not_multiply_with_tokens))]
    [InlineData(typeof(SpareConnectionTests), nameof(SpareConnectionTests.Spares_report_why_they_cannot_connect_and_follow_a_new_password))]
    [InlineData(typeof(SpareConnectionTests), nameof(SpareConnectionTests.Data_source_with_several_hosts_is_copied))]
    public Task Next_version_behaves_the_same(Type tests, string test) => s_next.RunAsync(tests, test);

    /// <summary>Daybook as it was compiled, with the Npgsql that an application may choose instead.</summary>
    private sealed class NextNpgsql : AssemblyLoadContext
    {
        public Task RunAsync(Type tests, string test)
        {
            var type = LoadFromAssemblyName(tests.Assembly.GetName()).GetType(tests.FullName!)!;
            return type.GetMethod(test)!.Invoke(Activator.CreateInstance(type), null) as Task ?? Task.CompletedTask;
        }

        protected override Assembly? Load(AssemblyName assemblyName) => assemblyName.Name switch
        {
            "Npgsql" => LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, "next", "Npgsql.dll")),
            "Daybook.Postgres" or "Daybook.Postgres.Tests" or "Daybook.Servers" =>
                LoadFromAssemblyPath(Path.Combine(AppContext.BaseDirectory, $"{assemblyName.Name}.dll")),
            var name => Default.LoadFromAssemblyName(new AssemblyName(name!)), // Npgsql asks for later versions than the tests have
        };
    }
}
