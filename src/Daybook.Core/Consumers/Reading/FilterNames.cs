using Daybook.Core.Model;

namespace Daybook.Core.Consumers;

/// <summary>Keeps a misspelled category or event type from looking like one without events.</summary>
internal static class FilterNames
{
    /// <summary>Reads nothing unless a name is not registered and resembles one that is.</summary>
    /// <param name="reader">Finds out whether raw events have such a name.</param>
    /// <param name="filter">The filter.</param>
    /// <param name="mayFail">False to only log a mistake.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    /// <inheritdoc cref="UnknownNames.Report" path="/exception"/>
    public static async ValueTask CheckAsync(BookReader reader, EventFilter? filter, bool mayFail, CancellationToken cancellationToken)
    {
        var model = reader.Models.Now;
        if (filter?.Category is { } category && Misspelling.OfCategory(model, category) is { } wrong)
            await ReportAsync(wrong, new() { Category = category }).ConfigureAwait(false);
        foreach (var type in filter?.Types ?? [])
        {
            if (type is not null && Misspelling.OfEventType(model, type) is { } mistake && !filter!.Types!.Contains(mistake.Meant))
                await ReportAsync(mistake, new() { Types = [type] }).ConfigureAwait(false);
        }

        async ValueTask ReportAsync(Misspelling suspect, EventFilter only)
        {
            if (!reader.Models.UnknownNames.NeedsSearch(suspect))
                return;
            var isStored = await reader.ReadBatchesAsync(null, only, reader.NewSession(), cancellationToken)
                .AnyAsync(batch => batch.Events.Any(), cancellationToken).ConfigureAwait(false);
            if (isStored)
                reader.Models.UnknownNames.Accept(suspect);
            else
                reader.Models.UnknownNames.Report("A filter", suspect, mayFail);
        }
    }
}
