using Daybook.Core.Features;

namespace Daybook.Core.Operations;

internal abstract partial class BookOperations
{
    /// <inheritdoc cref="RejectionsReport"/>
    public async Task<(IReadOnlyList<OutcomeReport> Commands, bool HasMore, IReadOnlyList<string> Notes)> RejectionsAsync(
        CancellationToken cancellationToken, params (string Name, string? Value)[] arguments)
    {
        var report = await QueryAsync<RejectionsReport>(cancellationToken, arguments).ConfigureAwait(false);
        return (report.Commands, report.HasMore, report.Notes);
    }

    /// <inheritdoc cref="TimelineReport"/>
    public async Task<(IReadOnlyList<OutcomeReport> Commands, bool HasMore, IReadOnlyList<string> Notes)> TimelineAsync(
        CancellationToken cancellationToken, params (string Name, string? Value)[] arguments)
    {
        var report = await QueryAsync<TimelineReport>(cancellationToken, arguments).ConfigureAwait(false);
        return (report.Commands, report.HasMore, report.Notes);
    }
}
