using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Backfills the claims of unique values once for each build of the states that have any. Any change of code can change a value, for
/// example in an <c>Apply</c> method, so the build is identified by the assemblies and not by the attributes.
/// </summary>
internal sealed partial class UniqueCheck(CheckedBook book, ILogger logger)
{
    private const int MostLogged = 20;

    /// <summary>Identifies the code that determines the unique values of a model; null if it has none.</summary>
    public static string? BuildOf(BookModel model)
    {
        string[] rules =
        [
            .. from aggregate in model.Aggregates
               from rule in aggregate.Unique?.Rules ?? []
               let modules = aggregate.Parameters.Append(aggregate.StateType).Select(type => type.Module.ModuleVersionId).Distinct().Order()
               select $"{rule.Claims.Category} {aggregate.StateType} {aggregate.HoldsPersonalData} {string.Join(' ', modules)}",
        ];
        var text = string.Join('\n', rules.Order(StringComparer.Ordinal));
        return rules.Length == 0 ? null : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 16);
    }

    /// <summary>Runs the backfill unless the book has recorded it for this build.</summary>
    public async Task RunAsync(CancellationToken cancellationToken)
    {
        var (build, coordinator) = (BuildOf(book.Models.Now), await book.CoordinatorAsync(cancellationToken).ConfigureAwait(false));
        var record = await coordinator.ReadAsync(CheckRecords.Unique, cancellationToken).ConfigureAwait(false);
        if (CheckRecords.Parse(record, CheckJson.Default.BackfilledBuild)?.Build == build)
            return;
        // Also without unique values: this build changes states without claims, and the recorded one may come back.
        await CheckRecords.ChangeAsync(coordinator, CheckRecords.Unique, _ => null, cancellationToken).ConfigureAwait(false);
        if (build is null)
        {
            book.Findings.Backfilled([]); // the plugin that had the conflicts may be gone
            return;
        }
        var result = await new ClaimBackfill(book).RunAsync(cancellationToken).ConfigureAwait(false);
        foreach (var conflict in result.Conflicts.Take(MostLogged))
            LogConflict(logger, conflict.Message);
        LogBackfilled(logger, result.Claimed, result.Conflicts.Count);
        if (result.Conflicts.Any(conflict => conflict.Kind != UniqueConflictKind.Invalid))
            return; // values without a claim are left, so the next start looks again
        var done = JsonSerializer.SerializeToUtf8Bytes(new BackfilledBuild(CheckRecords.Format, build), CheckJson.Default.BackfilledBuild);
        await CheckRecords.ChangeAsync(coordinator, CheckRecords.Unique, _ => done, cancellationToken).ConfigureAwait(false);
    }

    [LoggerMessage(1223, LogLevel.Warning, "A unique value is not protected: {Conflict}")]
    private static partial void LogConflict(ILogger logger, string conflict);

    [LoggerMessage(1224, LogLevel.Information, "Unique values were checked: {Claimed} newly protected, {Conflicts} conflicts")]
    private static partial void LogBackfilled(ILogger logger, int claimed, int conflicts);
}
