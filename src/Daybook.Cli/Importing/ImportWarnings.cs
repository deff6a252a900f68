using System.Globalization;

namespace Daybook.Cli.Importing;

/// <summary>What a Marten store has, or had, that will not be in the book. Counts and checksums cannot show this.</summary>
internal static class ImportWarnings
{
    private const int MostNamed = 5;

    public static async Task WriteAsync(MartenStore store, TextWriter output)
    {
        if ((await store.SkippedAsync().ConfigureAwait(false)).Count is > 0 and var skipped)
            await WarnAsync(output, $"{skipped:N0} events are marked as skipped in Marten, and are left out.").ConfigureAwait(false);
        if (await store.IncompleteAsync(compacted: true).ConfigureAwait(false) is { Count: > 0 } compacted)
            await WarnAsync(output, $"""
                {compacted.Count:N0} streams are compacted ({Some(compacted)}). Marten has replaced their earlier events with one snapshot
                event. Their aggregates need a Create method for it, and projections will not see the earlier events.
                """).ConfigureAwait(false);
        if (await store.IncompleteAsync(compacted: false).ConfigureAwait(false) is { Count: > 0 } incomplete)
            await WarnAsync(output, $"{incomplete.Count:N0} streams lack versions in Marten ({Some(incomplete)}); events were deleted.")
                .ConfigureAwait(false);
        if (await store.HasTagsAsync().ConfigureAwait(false))
            await WarnAsync(output, $"The store uses event tags, which are not copied.").ConfigureAwait(false);
    }

    private static string Some(IReadOnlyList<string> streams) =>
        string.Join(", ", streams.Take(MostNamed).Select(stream => $"'{stream}'")) + (streams.Count > MostNamed ? ", and others" : "");

    private static Task WarnAsync(TextWriter output, FormattableString warning) =>
        output.WriteLineAsync($"Warning: {warning.ToString(CultureInfo.InvariantCulture).ReplaceLineEndings(" ")}");
}
