using System.Globalization;

namespace Daybook.Cli.Importing;

/// <summary>What a Marten store has, or had, that will not be in the book. Counts and checksums cannot show this.</summary>
internal static class ImportWarnings
{
    private const int MostNamed = 5;

    public static async Task WriteAsync(MartenStore store, TextWriter output)
    {
        if ((await store.SkippedAsync().ConfigureAwait(false)).Count is > 0 and var skipped)
            await WarnAsync(output, $"{Plural.Of(skipped, "event", "is", "are")} marked as skipped in Marten, and left out.")
                .ConfigureAwait(false);
        if (await store.IncompleteAsync(compacted: true).ConfigureAwait(false) is { Count: > 0 } compacted)
            await WarnAsync(output, $"""
                {Plural.Of(compacted.Count, "stream", "is", "are")} compacted ({Some(compacted)}). Marten has replaced their earlier events
                with one snapshot event. Their aggregates need a Create method for it, and projections will not see the earlier events.
                """).ConfigureAwait(false);
        if (await store.IncompleteAsync(compacted: false).ConfigureAwait(false) is { Count: > 0 } incomplete)
            await WarnAsync(output,
                $"{Plural.Of(incomplete.Count, "stream", "lacks", "lack")} versions in Marten ({Some(incomplete)}); events were deleted.")
                .ConfigureAwait(false);
        if (await store.HasTagsAsync().ConfigureAwait(false))
            await WarnAsync(output, $"The store uses event tags, which are not copied.").ConfigureAwait(false);
    }

    /// <summary>Warns if there are tenants whose streams the mapping file puts into no scope.</summary>
    public static Task WriteUnscopedAsync(IReadOnlyList<string> tenants, TextWriter output) => tenants.Count == 0 ? Task.CompletedTask
        : WarnAsync(output, $$"""
            The mapping file puts streams of {{Plural.Of(tenants.Count, "tenant")}} ({{Some(tenants)}}) outside any scope, so ForTenant
            will not find them. To use ForTenant, name the streams 'category/{scope}{id}' and import into a new book.
            """);

    /// <summary>The first names of a list, for a message.</summary>
    public static string Some(IReadOnlyList<string> names) =>
        string.Join(", ", names.Take(MostNamed).Select(name => $"'{name}'")) + (names.Count > MostNamed ? ", and others" : "");

    private static Task WarnAsync(TextWriter output, FormattableString warning) =>
        output.WriteLineAsync($"Warning: {warning.ToString(CultureInfo.InvariantCulture).ReplaceLineEndings(" ")}");
}
