using System.CommandLine;
using System.Globalization;
using Daybook.Cli.Books;
using Daybook.Cli.Progress;
using Daybook.Core.Log;
using Npgsql;

namespace Daybook.Cli.Importing;

/// <summary><c>daybook import</c>, and its subcommand <c>marten</c>, which copies a Marten event store into a book.</summary>
internal static class ImportCommand
{
    private const int Equal = 0;
    private const int Found = 1;

    public static Command Create()
    {
        var from = new Option<string>("--from") { HelpName = "CONNECTION", Description = "Marten's database.", Required = true };
        var schema = new Option<string>("--from-schema") { HelpName = "NAME", Description = "The schema of the events.",
            DefaultValueFactory = _ => "public" };
        var map = new Option<string>("--map")
        {
            HelpName = "FILE", Required = true,
            Description = "Maps event types and streams to their names in the book. The first run creates it if it does not exist.",
        };
        var data = new Option<string>("--book") { HelpName = "PLACE", Required = true,
            Description = $"The book: a folder or {PostgresAddress.Form}. No process may have it open." };
        var partitions = new Option<int>("--partitions") { HelpName = "N", Description = "The partition count of a new book.",
            DefaultValueFactory = _ => new DaybookOptions().Partitions };
        var (placement, unmatched) = (BookLayout.PlacementOption("spread"), BookLayout.UnmatchedOption());
        var report = new Option<string?>("--report") { HelpName = "FILE",
            Description = "A file for the event counts and checksums of each stream, in Marten and in the book." };
        var reacts = new Option<bool>("--with-side-effects")
        {
            Description = "Let the reactions and outlets that the book already has handle the copied events as new ones.",
        };
        var marten = new Command("marten", "Copy a Marten event store into a closed book. Run it again to resume or to copy new events. " +
            "Exits with 1 if the two differ, or if it created the mapping file.")
        {
            from, schema, map, data, partitions, placement, unmatched, report, reacts,
        };
        marten.SetAction((words, _) => RunAsync(
            new MartenSource(PostgresAddress.Parse(words.GetRequiredValue(from)), words.GetRequiredValue(schema)),
            words.GetRequiredValue(map),
            new BookTarget(AddressOf(words.GetRequiredValue(data)),
                new BookLayout(words.GetValue(partitions), words.GetValue(placement) ?? PlacementRule.Spread),
                words.GetValue(placement), words.GetValue(unmatched), words.GetValue(report), words.GetValue(reacts)),
            words));
        return new Command("import", "Copy events into a book.") { JsonLinesCommand.Create(), marten };
    }

    private static BookAddress.Stored AddressOf(string text) =>
        AddressSchemes.Parse(text) is BookAddress.Stored address and not BookAddress.OnCluster ? address
        : throw new DaybookException(ErrorCode.InvalidArgument,
            $"Import into a folder or into {PostgresAddress.Form}. Then move the book to a cluster with 'daybook promote'.");

    /// <exception cref="DaybookException">The import failed; the message names why.</exception>
    private static async Task<int> RunAsync(MartenSource from, string file, BookTarget to, ParseResult words)
    {
        var output = words.InvocationConfiguration.Output;
        try
        {
            await using var store = await MartenStore.OpenAsync(from.Database.ConnectionString, from.Schema).ConfigureAwait(false);
            await ImportWarnings.WriteAsync(store, output).ConfigureAwait(false);
            if (!File.Exists(file))
                return await WriteMapAsync(store, file, output).ConfigureAwait(false);
            var map = await ImportMap.ReadAsync(file).ConfigureAwait(false);
            var unscoped = await map.CheckAsync(store).ConfigureAwait(false);
            await ImportWarnings.WriteUnscopedAsync(unscoped, output).ConfigureAwait(false);
            using var streams = new TemporaryMap<CopiedStream>();
            await CopyAsync(store, map, to, streams, words).ConfigureAwait(false);
            return await CompareAsync(store, map, streams, to, words).ConfigureAwait(false);
        }
        catch (Exception error) when (error is NpgsqlException or ArgumentException or FormatException)
        {
            throw new DaybookException(ErrorCode.Unavailable,
                $"Marten's database could not be read: {error.Message.TrimEnd('.')}. The copied events are kept. Run the same command " +
                "again to resume.", error);
        }
    }

    private static async Task<int> WriteMapAsync(MartenStore store, string file, TextWriter output)
    {
        var map = await ImportMap.OfAsync(store).ConfigureAwait(false);
        await map.WriteAsync(file).ConfigureAwait(false);
        await output.WriteLineAsync(
            $"Wrote '{file}' with the event types ({map.Events.Count}) and aggregates ({map.Streams.Count}) of the store. Nothing was " +
            "copied yet: set the names that they have in the book, then run the same command again.").ConfigureAwait(false);
        if (map.Events.Values.Contains(null))
            await output.WriteLineAsync("Some event classes share an alias. Replace each null under \"events\".").ConfigureAwait(false);
        if (map.UnwrapCollections is not null)
            await output.WriteLineAsync(
                "The events name collections in $type. If Marten's serializer is Newtonsoft.Json, set \"unwrapCollections\" to true.")
                .ConfigureAwait(false);
        if (map.Types is not null)
            await output.WriteLineAsync(
                "The events name the classes of some members in $type. Under \"types\", replace each null with the discriminator of " +
                $"that class's [JsonDerivedType], or with \"{ImportMap.Omit}\".").ConfigureAwait(false);
        if (map.Members is not null)
            await output.WriteLineAsync(
                "The events have names in snake case or kebab case, which Daybook reads as zero or null unless they are renamed. Check " +
                "\"members\", and replace each null. Map a dictionary key, or a name that [JsonPropertyName] gives, to itself.")
                .ConfigureAwait(false);
        if (map.Tenants is not null)
            await output.WriteLineAsync("Some tenants have names that Daybook does not allow. Give them others under \"tenants\".")
                .ConfigureAwait(false);
        return Found;
    }

    private static async Task CopyAsync(
        MartenStore store, ImportMap map, BookTarget to, TemporaryMap<CopiedStream> streams, ParseResult words)
    {
        var output = words.InvocationConfiguration.Output;
        var existing = await TargetBook.ReadLayoutAsync(to.Address).ConfigureAwait(false);
        if (existing is not null)
            existing.ExpectPlacement(to.GivenPlacement);
        else if (!to.AllowsUnmatched)
            await StoredBook.CheckPlacementAsync(PlacementRule.Spread, to.Layout.Placement,
                store.ReadStreamsAsync().Where(stream => map.Copies(stream.Type)).Select(map.NameOf)).ConfigureAwait(false);
        using var before = new MartenCheck(isByTenant: false);
        await using (var open = await TargetBook.OpenAsync(to.Address, to.Layout).ConfigureAwait(false))
        {
            await before.CountAsync(open, _ => false, words.InvocationConfiguration.Error).ConfigureAwait(false);
            await MartenImport.RequireNoSkippedAsync(store, open).ConfigureAwait(false);
        }
        await using var book = await (existing ?? to.Layout).ApplyTo(to.Address.Choose()).Setup.OpenForImportAsync(default)
            .ConfigureAwait(false);
        var asHistory = !to.Reacts && await book.HasReactionsAsync(default).ConfigureAwait(false);
        var total = ProgressBar.IsShown(words) ? await store.CountAsync().ConfigureAwait(false) : 0; // the import needs the connection
        var (import, copied) = await ProgressBar.RunAsync(words, "events", () => Task.FromResult(total), async meter =>
        {
            var running = new MartenImport(store, map, streams, meter, ProgressBar.IsShown(words) ? TextWriter.Null : output);
            return (running, await running.RunAsync(book, before.There, asHistory).ConfigureAwait(false));
        }).ConfigureAwait(false);
        var archived = await store.ArchivedAsync().ConfigureAwait(false);
        await output.WriteLineAsync(string.Create(CultureInfo.InvariantCulture,
            $"Marten has {Plural.Of(import.Events, "event")} in {Plural.Of(import.Streams, "stream")}, of which {archived:N0} " +
            $"{(archived == 1 ? "is" : "are")} archived. {Plural.Of(copied, "event", "was", "were")} copied; the book had the others."))
            .ConfigureAwait(false);
    }

    /// <summary>Opens the book again, so that what is compared comes from its journals.</summary>
    private static async Task<int> CompareAsync(
        MartenStore store, ImportMap map, TemporaryMap<CopiedStream> streams, BookTarget to, ParseResult words)
    {
        await using var book = await TargetBook.OpenAsync(to.Address, to.Layout).ConfigureAwait(false);
        using var check = new MartenCheck(await store.NumbersByTenantAsync().ConfigureAwait(false));
        await check.CountAsync(book, stream => streams[stream] is not null, words.InvocationConfiguration.Error).ConfigureAwait(false);
        return await check.CompareAsync(streams, map.Vanished(), to.Report, words.InvocationConfiguration.Output).ConfigureAwait(false)
            ? Equal : Found;
    }

    private sealed record MartenSource(PostgresAddress Database, string Schema);

    private sealed record BookTarget(
        BookAddress.Stored Address, BookLayout Layout, PlacementRule? GivenPlacement, bool AllowsUnmatched, string? Report, bool Reacts);
}
