using System.Text.RegularExpressions;
using Daybook.Core.Features;

namespace Daybook.Dashboard.Tests.Leaks;

/// <summary>After a removal from a generated book, nothing that reads returns the value, no store has its bytes, and nothing else has
/// changed. The seed is a <see cref="Variant"/>.</summary>
public sealed class RemovalTests
{
    public static TheoryData<int> Redactions => Tier.Range(0, 63, sample: [0b01_1101, 0b10_0000]);

    public static TheoryData<int> Erasures => Tier.Range(0, 31, sample: [0b0_0100, 0b0_0011]);

    public static TheoryData<int> Deletions => Tier.Range(0, 31, sample: [0b1_0101]);

    [Theory, MemberData(nameof(Redactions))]
    public async Task Redacted_value_stays_only_where_the_dry_run_says(int seed)
    {
        await using var book = await FillAsync(new Variant(seed));
        var (marked, request) = (book.Marked, new RedactionRequest(book.Marked.Stream, [1], [new("method")], "Ticket 1"));
        var (before, control) = (await Readings.OfAsync(book.Book, marked), await Readings.OfAsync(book.Book, book.Control));
        Assert.Superset(new HashSet<string> { "IDaybook.OutcomeOfAsync", "export", "bytes", "outbox" }, await FindAsync(book, marked.Card));

        var strict = await marked.In(book.Book).Admin.PreviewRedactionAsync(request);
        Assert.Contains("Commands in the outbox: 1.", strict.OtherChanges);
        request = request with { IncludeDoubtful = true };
        var report = await marked.In(book.Book).Admin.PreviewRedactionAsync(request);
        await RedactWithFaultsAsync(book, request);

        var after = await Readings.OfAsync(book.Book, marked);
        Expect.None(before.OtherChangesIn(after, marked.Card, marked.Reference, "\"creditCard\"")
            .Where(change => !Regex.IsMatch(change, "/Detail: .* became $"))); // the redacted stream's rejections lose theirs
        Assert.DoesNotContain(marked.Card, report.ToString(), StringComparison.Ordinal);
        Assert.All(after.With(marked.Card, marked.Reference), place => Assert.True(Names(report, place), $"{place} is not in {report}"));
        Assert.Contains($"Results of commands: {CountChanged("Result")}.", report.OtherChanges);
        Assert.Contains("Commands in the outbox: 1.", report.OtherChanges);
        Assert.Contains("Dead letters of the outbox: 1.", report.OtherChanges);
        Assert.Contains($"Rejections: {CountChanged("Reason")}.", report.OtherChanges);

        await RedactWhatRemainsAsync(book, report, after);
        await book.FireTimersAsync(marked, book.Control);
        Expect.None(await FindAsync(book, marked.Card));
        await ExpectIntactAsync(book, control, marked, book.Control);

        int CountChanged(string member) => before.Count(each => each.Value?[member] is not null && $"{each.Value}" != $"{after[each.Key]}");
    }

    [Theory, MemberData(nameof(Erasures))]
    public async Task Forgotten_name_is_returned_by_nothing(int seed)
    {
        await using var book = await FillAsync(new Variant((seed << 1) | 1));
        var marked = book.Marked;
        await book.RestartAsync(); // these commands are decided on states that were folded from the store
        foreach (var isFirst in (bool[])[true, false])
            await marked.AskAsync(book.Book, new Step(Spot.Detail, Touch.None, isFirst), book.Random);
        var (before, control) = (await Readings.OfAsync(book.Book, marked), await Readings.OfAsync(book.Book, book.Control));
        Assert.Contains("CommandLookupExtensions.RejectionsOfAsync", await FindAsync(book, marked.Name));

        await book.Book.PersonalData.ForgetAsync(marked.Stored(marked.Subject));

        var after = await Readings.OfAsync(book.Book, marked);
        Expect.None(after.With(marked.Name));
        Expect.None(before.OtherChangesIn(after, marked.Name, "creditCard")); // all text of a personal state counts as personal
        await book.FireTimersAsync(marked, book.Control);
        Expect.None(await FindAsync(book, marked.Name));
        await ExpectIntactAsync(book, control, book.Control); // the subject's timers have lost all their text
    }

    [Theory, MemberData(nameof(Deletions))]
    public async Task Deleted_tenants_values_are_returned_by_nothing(int seed)
    {
        await using var book = await FillAsync(new Variant((seed & 7) | 8 | ((seed & ~7) << 1)));
        var (marked, control) = (book.Marked, await Readings.OfAsync(book.Book, book.Control));
        var forced = new RemovalOptions { Force = true }; // its subscriptions have stopped
        using var begun = new CancellationTokenSource();

        book.FailReads(3);
        Task deleting = book.Book.Admin.DeleteTenantAsync(marked.Tenant!, forced, cancellationToken: begun.Token).AsTask();
        await Wait.UntilAsync(
            async () => deleting.IsCompleted || await book.Book.Client.Removals.ListAsync(default) is [_, ..], "it has begun");
        await begun.CancelAsync();
        await deleting.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ContinueOnCapturedContext);
        await book.RestartAsync();
        await book.Book.Admin.DeleteTenantAsync(marked.Tenant!, forced).AsTask().WaitAsync(Wait.Limit);

        await book.FireTimersAsync(book.Control);
        Expect.None(await FindAsync(book, marked.Card, marked.Reference, marked.Name));
        await ExpectIntactAsync(book, control, book.Control);
    }

    private static async Task<MarkedBook> FillAsync(Variant variant)
    {
        var book = new MarkedBook(variant);
        await book.FillAsync();
        return book;
    }

    /// <summary>Reads fail and the process restarts, while commands keep quoting the value in any partition.</summary>
    private static async Task RedactWithFaultsAsync(MarkedBook book, RedactionRequest request)
    {
        await book.Book.Client.Redactions.StartAsync(
            request with { Stream = book.Marked.Stored(request.Stream) }, () => Task.CompletedTask, default);
        book.FailReads(2);
        var restartAt = book.Random.Next(10);
        for (var round = 0; round <= restartAt || await book.Book.Client.Removals.ListAsync(default) is [_, ..]; round++)
        {
            if (round == restartAt)
                await book.RestartAsync();
            if (round > 40)
                await Wait.UntilAsync(async () => await book.Book.Client.Removals.ListAsync(default) is [], "the redaction is complete");
            await TryRejectAsync(book);
        }
        book.FailReads(0);
    }

    private static async Task TryRejectAsync(MarkedBook book)
    {
        try
        {
            await book.Marked.AskAsync(book.Book, new Step(Spot.Detail, Touch.None, SourceIsFirst: false), book.Random);
        }
        catch (DaybookException e) when (e.IsTransient)
        {
            // A partition is restarting, or a read has failed.
        }
    }

    /// <summary>Follows the dry run: it redacts the events and timers that it names, and no others.</summary>
    private static async Task RedactWhatRemainsAsync(MarkedBook book, RedactionReport report, Readings readings)
    {
        var (marked, timers) = (book.Marked, await Readings.TimersAsync(book.Book, book.Marked));
        foreach (var stream in marked.Streams)
        {
            long[] events = [.. from place in readings.With(marked.Card) where place.EndsWith($" of '{stream}'", StringComparison.Ordinal)
                                select long.Parse(place.Split(' ')[0], null)];
            if (events.Length > 0)
                await RedactAsync(stream, events, stream == marked.Stream ? "summary" : "text");
            long[] set = [.. from timer in timers where timer.Stream == stream && timer.Json.Contains(marked.Card, StringComparison.Ordinal)
                             select timer.Version];
            Assert.All(set, version => Assert.True(Names(report, $"{version} of '{stream}'"),
                $"Timer {version} of {stream} is not in {report}"));
            if (set.Length > 0)
                await RedactAsync(stream, set, "body.text");
        }

        Task RedactAsync(StreamId stream, long[] versions, string field) =>
            marked.In(book.Book).Admin.RedactAsync(new(stream, versions, [new(field)], "Ticket 2") { IncludeDoubtful = true })
                .AsTask().WaitAsync(Wait.Limit);
    }

    private static bool Names(RedactionReport report, string place) => report.Remains.Any(line => place.Split(' ', 2) switch
    {
        ["command", _] => line.Contains(place, StringComparison.Ordinal),
        [var version, var stream] => Regex.IsMatch(line, $@"^Version [\d, ]*\b{version}\b[\d, ]* {Regex.Escape(stream)}"),
        _ => false,
    });

    /// <summary>The readers that return any of some values.</summary>
    private static async Task<HashSet<string>> FindAsync(MarkedBook book, params string[] values)
    {
        var found = (await new PublicReaders(book).ReadAsync()).Concat(await new OperatorReaders(book).ReadAsync())
            .Where(each => values.Any(value => each.Text.Contains(value, StringComparison.Ordinal)))
            .Select(each => each.Reader).ToHashSet();
        foreach (var value in values)
            found.UnionWith((await book.SearchBytesAsync(value)).SelectMany(place => new[] { "bytes", place }));
        if (values.Any(book.IsInOutbox))
            found.Add("outbox");
        return found;
    }

    /// <summary>The other population is as it was, and the timers that have fired had their amounts and other values.</summary>
    private static async Task ExpectIntactAsync(MarkedBook book, Readings control, params Population[] populations)
    {
        Expect.None(control.OtherChangesIn(await Readings.OfAsync(book.Book, book.Control)));
        Assert.True(book.IsInOutbox(book.Control.Card));
        foreach (var population in populations)
        {
            var copies = (await Readings.OfAsync(book.Book, population)).Values.Select(node => node?["Body"])
                .Where(body => body?["text"] is not null);
            Assert.All(copies, body => Assert.Equal(
                $"{MarkedHandlers.Fee} {MarkedHandlers.Plan}", $"{body!["creditCardFee"]} {body["plan"]}"));
            Assert.NotEmpty(copies);
        }
    }
}
