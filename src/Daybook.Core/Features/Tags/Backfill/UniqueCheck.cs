using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Backfills the claims of unique values once for each build of the states that have any. Any change of code can change a value, for
/// example in an <c>Apply</c> method, so the build is identified by the assemblies and not by the attributes.
/// </summary>
internal sealed partial class UniqueCheck(CheckedBook book, ILogger logger) : IOpeningCheck
{
    private const int MostLogged = 20;

    /// <summary>Identifies the code that determines the unique values of a model; null if it has none.</summary>
    public string? InputOf(BookModel model)
    {
        string[] rules =
        [
            .. from aggregate in model.Aggregates
               from rule in aggregate.Unique?.Rules ?? []
               let modules = aggregate.Parameters.Append(aggregate.StateType).Select(type => type.Module.ModuleVersionId).Distinct().Order()
               select $"{rule.Claims.Category} {aggregate.StateType} {aggregate.HoldsPersonalData} {string.Join(' ', modules)}",
        ];
        var prefixes = model.Codec.Reserved.AllowedPrefixes ?? []; // they decide which scope a claim is in
        var text = string.Join('\n', rules.Concat(prefixes).Order(StringComparer.Ordinal));
        return rules.Length == 0 ? null : Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(text)), 0, 16);
    }

    /// <summary>Runs the backfill unless the book has recorded it for this build.</summary>
    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        var (build, coordinator) = (InputOf(book.Models.Now), await book.CoordinatorAsync(cancellationToken).ConfigureAwait(false));
        var record = await CheckRecords.Unique.ReadAsync(coordinator, cancellationToken).ConfigureAwait(false);
        if (CheckRecords.Parse(record, BackfillJson.Default.BackfilledBuild)?.Build == build)
            return true;
        // Also without unique values: this build changes states without claims, and the recorded one may come back.
        await CheckRecords.Unique.ChangeAsync(coordinator, _ => null, cancellationToken).ConfigureAwait(false);
        if (build is null)
        {
            ClaimBackfill.Report(book, []); // the plugin that had the conflicts may be gone
            return true;
        }
        var result = await new ClaimBackfill(book).RunAsync(cancellationToken).ConfigureAwait(false);
        foreach (var conflict in result.Conflicts.Take(MostLogged))
            LogConflict(logger, conflict.Message);
        LogBackfilled(logger, result.Claimed, result.Conflicts.Count);
        if (result.Conflicts.Any(conflict => conflict.Kind != UniqueConflictKind.Invalid))
            return true; // values without a claim are left, so the next start looks again
        var done = JsonSerializer.SerializeToUtf8Bytes(
            new BackfilledBuild(CheckRecords.Format, build), BackfillJson.Default.BackfilledBuild);
        await CheckRecords.Unique.ChangeAsync(coordinator, _ => done, cancellationToken).ConfigureAwait(false);
        return true;
    }

    [LoggerMessage(1223, LogLevel.Warning, "A unique value is not protected: {Conflict}")]
    private static partial void LogConflict(ILogger logger, string conflict);

    [LoggerMessage(1224, LogLevel.Information, "Unique values were checked: {Claimed} newly protected, {Conflicts} conflicts")]
    private static partial void LogBackfilled(ILogger logger, int claimed, int conflicts);
}

/// <summary>The build of the application for which every unique value has its claim.</summary>
/// <param name="Format">The format of the record.</param>
/// <param name="Build">A hash of the code that determines the values.</param>
internal sealed record BackfilledBuild(int Format, string Build) : ICheckRecord;

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase, RespectNullableAnnotations = true,
    RespectRequiredConstructorParameters = true)]
[JsonSerializable(typeof(BackfilledBuild))]
internal sealed partial class BackfillJson : JsonSerializerContext;
