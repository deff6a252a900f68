using System.Reflection;
using Daybook.Embedded;
using Daybook.Tiering;

namespace Daybook.Dashboard.Tests.Costs;

/// <summary>The operations of <see cref="BookAdmin"/>, and the start of a book. They run in this order.</summary>
internal static class AdminCases
{
    /// <summary>The book has a subscription that nobody reads.</summary>
    private static readonly RemovalOptions s_forced = new() { Force = true };

    private static readonly RedactionRequest s_redaction = new(new StreamId("firm/acme"), [1], [new("method")], "Ticket 1");

    public static IReadOnlyList<CostCase> All { get; } =
    [
        new("GetUpgradeStatusAsync", async book => await book.Admin.GetUpgradeStatusAsync()),
        new("FinalizeUpgradeAsync", async book => await book.Admin.FinalizeUpgradeAsync()),
        new("AreSideEffectsOffAsync", async book => await book.Admin.AreSideEffectsOffAsync()),
        new("TurnOnSideEffectsAsync", async book => await book.Admin.TurnOnSideEffectsAsync()),
        new("RetireOutboxAsync", async book => await book.Admin.RetireOutboxAsync("postgres")),
        new("AdoptOutboxRowsAsync", async book => await book.Admin.AdoptOutboxRowsAsync(Guid.NewGuid())),
        new("BackfillUniqueValuesAsync", async book => await book.Admin.BackfillUniqueValuesAsync()),
        new("FindMissingSubjectKeysAsync", async book => await book.Admin.FindMissingSubjectKeysAsync()),
        new("FindUnprotectedEventsAsync", async book => await book.Admin.FindUnprotectedEventsAsync()),
        new("ListTenantsAsync", async book => await book.Admin.ListTenantsAsync()),
        new("GetTenantAsync", async book => await book.Admin.GetTenantAsync("north")),
        new("GetTenantAsync (unknown)",
            async book => await Assert.ThrowsAsync<DaybookException>(() => book.Admin.GetTenantAsync("nort").AsTask())),
        new("SuspendTenantAsync", async book => await book.Admin.SuspendTenantAsync("north")),
        new("ResumeTenantAsync", async book => await book.Admin.ResumeTenantAsync("north")),
        new("PauseConsumerAsync", async book => await book.Admin.PauseConsumerAsync("reaction:picky")),
        new("ListPausedConsumersAsync", async book => await book.Admin.ListPausedConsumersAsync()),
        new("PreviewRewindAsync", PreviewRewindAsync),
        new("RewindReactionAsync", async book => await book.Admin.RewindReactionAsync(await PreviewRewindAsync(book))),
        new("ResumeConsumerAsync", async book => await book.Admin.ResumeConsumerAsync("reaction:picky")),
        new("start", StartAsync) { IsClosed = true },
        new("PreviewRedactionAsync", async book => await book.Admin.PreviewRedactionAsync(s_redaction)),
        new("PreviewAggregateDeletionAsync", async book => await book.Admin.PreviewAggregateDeletionAsync([s_redaction.Stream], s_forced)),
        new("BackUpAsync (first)", BackUpAsync),
        new("BackUpAsync", BackUpAsync) { Prepare = book => BookContent.AcceptAsync(book.Book, new Order("coffee", 1)) },
        OnCopy("RetireReactionAsync", async book => await book.Admin.RetireReactionAsync("removed")),
        OnCopy("RetireSubscriptionAsync", async book => await book.Admin.RetireSubscriptionAsync("unused")),
        OnCopy("RedactAsync", async book => await book.Admin.RedactAsync(s_redaction)),
        OnCopy("DeleteAggregatesAsync", async book => await book.Admin.DeleteAggregatesAsync([s_redaction.Stream], s_forced)),
        OnCopy("DeleteTenantAsync", async book => await book.Admin.DeleteTenantAsync("north", s_forced)),
        new("TruncateAsync", async book => await book.Admin.TruncateAsync(default, book.Book.Partitions[0].Head!.Value))
        {
            IsOnCopy = true,
            Prepare = async book =>
            {
                await book.Admin.RetireReactionAsync("removed");
                await book.Admin.RetireSubscriptionAsync("unused");
            },
        },
        OnCopy("PromoteAsync", async book => await book.Admin.PromoteAsync(Target(book, "promoted"))),
        OnCopy("RepartitionAsync", async book => await book.Admin.RepartitionAsync(Target(book, "split").AllowRepeatedEvents(), 3)),
    ];

    /// <summary>The public methods of <see cref="BookAdmin"/>, and its extensions in the packages that the tool uses.</summary>
    public static IEnumerable<string> Operations() => Directory.GetFiles(AppContext.BaseDirectory, "Daybook.*.dll")
        .Select(file => Path.GetFileNameWithoutExtension(file)).Where(name => !name.Contains("Analyzers", StringComparison.Ordinal))
        .SelectMany(name => Assembly.Load(name).GetExportedTypes())
        .Where(type => type == typeof(BookAdmin) || type is { IsAbstract: true, IsSealed: true, IsNested: false })
        .SelectMany(type => type.GetMethods())
        .Where(method => method.DeclaringType == typeof(BookAdmin)
            || (method.GetParameters() is [var first, ..] && first.ParameterType == typeof(BookAdmin)))
        .Select(method => method.Name).Distinct();

    private static CostCase OnCopy(string name, Func<SizedBook, Task> run) => new(name, run) { IsOnCopy = true };

    private static DaybookBuilder Target(SizedBook book, string name) => new DaybookBuilder().UseEmbedded(book.PathOf(name));

    private static async Task<RewindPreview> PreviewRewindAsync(SizedBook book)
    {
        var position = (await BookContent.AcceptAsync(book.Book, new Order("coffee", 1))).Position;
        return await book.Admin.PreviewRewindAsync("picky", position);
    }

    /// <summary>A new owner loads the filters of random ids up to their limit, so both sizes of the book must be beyond it.</summary>
    private static Task StartAsync(SizedBook book) =>
        book.StartAsync(builder => builder.Configure(options => options.CommandFilterBytes = 16 << 10));

    private static async Task BackUpAsync(SizedBook book) => await book.Admin.BackUpAsync(Under.Folder(book.PathOf("backups")));
}
