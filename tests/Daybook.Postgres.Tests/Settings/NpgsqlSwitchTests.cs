using System.Runtime.CompilerServices;
using Daybook.Postgres.Tests.Books;
using Daybook.Servers.Debian;
using Daybook.Servers.Postgres;
using Daybook.Servers.Processes;

namespace Daybook.Postgres.Tests.Settings;

/// <summary>Npgsql reads its switches once per process, so other tests are run again in a process that has them set.</summary>
[Integration]
public sealed class NpgsqlSwitchTests
{
    private const string Variable = "DAYBOOK_NPGSQL_SWITCHES";

    /// <summary>Every kind of read model, migrations, indexes, keys, times in tables, and the ending of abandoned transactions.</summary>
    private static readonly string[] s_tests =
    [
        nameof(DataSourceTests.Slim_data_source_with_arrays_serves_every_kind_of_read_model), "Tests.Tables.RowValueTests",
        "Tests.Events.RowTests.Each_event_is_one_row", "Tests.Subjects.PostgresSubjectKeyStoreTests",
        "F8_documents_are_committed_with_the_checkpoint_or_not_at_all", "Row_changed_by_hand_is_found",
        "Index_of_the_old_release_is_dropped", "Claim_succeeds_although_the_previous_release_left_a_transaction_open",
    ];

/// <summary>Their own SQL needs the defaults.</summary>
    private static readonly string[] s_exceptions = ["Erased_key_leaves_the_file_although", "Role_that_only_owns", "First_and_last_days"];

#pragma warning disable CA2255 // it must run before Npgsql is used
    [ModuleInitializer]
#pragma warning restore CA2255
    internal static void SetSwitches()
    {
        if (Environment.GetEnvironmentVariable(Variable) is null)
            return;
        AppContext.SetSwitch("Npgsql.EnableSqlRewriting", false);
        AppContext.SetSwitch("Npgsql.EnableLegacyTimestampBehavior", true);
        AppContext.SetSwitch("Npgsql.DisableDateTimeInfinityConversions", true);
    }

    [SkippableFact(typeof(MissingToolException)), Soak]
    public async Task Features_work_with_every_switch_turned_and_in_another_time_zone()
    {
        await PostgresServer.RequireAsync();
        var filter = $"({string.Join('|', s_tests.Select(name => $"FullyQualifiedName~{name}"))})" +
            string.Concat(s_exceptions.Select(name => $"&FullyQualifiedName!~{name}"));
        string[] environment = [$"{Variable}=1", "TZ=Pacific/Kiritimati", "PGTZ=America/Lima"];

        var run = await Tool.RunAsync("env", [.. environment, "dotnet", "test", typeof(KindsBook).Assembly.Location, "--filter", filter]);

        Assert.True(run.ExitCode == 0 && run.Output.Contains("Passed!", StringComparison.Ordinal), run.Output + run.Error);
    }
}
