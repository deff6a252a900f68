using Daybook.Core.Model;
using Daybook.Core.Operations;

namespace Daybook.Core.Features;

/// <summary>A <see cref="RejectionList"/> for operators. Encrypted details are left out.</summary>
/// <param name="Commands">The commands, newest first.</param>
/// <param name="HasMore">Whether the limit was reached.</param>
/// <param name="Notes">What the list may lack, in sentences.</param>
internal sealed record RejectionsReport(IReadOnlyList<OutcomeReport> Commands, bool HasMore, IReadOnlyList<string> Notes)
{
    private const string Unattributed = "Some rejections do not name their aggregates, because they were recorded below level 0.3.0 or " +
        "were too large. They are not listed, and may concern this aggregate; look them up by id or key. If the book is still at an " +
        "earlier level, finalize its upgrade.";

    public static Query<RejectionsReport> OfStream { get; } =
        Query.OfAnyBook("api/rejections?stream&[tenant]&[limit]&[until]", OutcomeJson.Default.RejectionsReport, FindAsync);

    private static async Task<RejectionsReport> FindAsync(IBookSource book, QueryArguments arguments, CancellationToken cancellationToken)
    {
        var stream = new StreamId(arguments.Required<string>("stream"));
        if (arguments.NonEmpty("tenant") is { } tenant && TenantScope.Named(tenant) is var scope && !scope.Contains(stream))
            stream = scope.Qualify(stream);
        var finder = await CommandFinder.OfAsync(book, cancellationToken).ConfigureAwait(false);
        var (commands, hasMore, hasUnattributed) = await finder.RejectionsAsync(stream,
            arguments.Optional<int>("limit") ?? CommandFinder.DefaultLimit, arguments.Optional<DateTimeOffset>("until"),
            opensDetails: false, cancellationToken).ConfigureAwait(false);
        return new([.. commands.Select(command => OutcomeReport.Of(command, finder))], hasMore, hasUnattributed ? [Unattributed] : []);
    }
}
