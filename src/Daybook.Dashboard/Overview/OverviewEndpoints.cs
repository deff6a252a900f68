using Daybook.Core.Rpc;
using Daybook.Dashboard.Books;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;

namespace Daybook.Dashboard.Overview;

/// <summary>What the page asks for each second.</summary>
internal sealed class OverviewEndpoints(BookWatch watch, CommandMeter meter)
{
    private const int MostRows = 200;

    public static void Map(RouteGroupBuilder group, ShownBook book, BookWatch watch, CancellationToken stopped)
    {
        var meter = new CommandMeter(book.Time, book.Key);
        stopped.Register(meter.Dispose);
        var endpoints = new OverviewEndpoints(watch, meter);
        group.MapGet("api/overview", endpoints.OverviewAsync);
        group.MapGet("api/partitions", endpoints.PartitionsAsync);
        group.MapGet("api/projections", endpoints.ProjectionsAsync);
    }

    private async Task<IResult> OverviewAsync(CancellationToken cancellationToken)
    {
        var (seconds, commands) = meter.Read();
        var look = await watch.LookAsync(cancellationToken).ConfigureAwait(false);
        return TypedResults.Json(OverviewWriter.Of(look, seconds, commands), OverviewJson.Default.OverviewReport);
    }

    /// <summary>Each projection and reaction on each partition.</summary>
    private async Task<IResult> ProjectionsAsync(CancellationToken cancellationToken)
    {
        var look = await watch.LookAsync(cancellationToken).ConfigureAwait(false);
        return TypedResults.Json([.. look.Report.Projections.Select(ProjectionRun.Of)], OverviewJson.Default.IReadOnlyListProjectionRun);
    }

    /// <param name="from">The first row wanted.</param>
    /// <param name="count">How many.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    private async Task<IResult> PartitionsAsync(int from = 0, int count = MostRows, CancellationToken cancellationToken = default)
    {
        var look = await watch.LookAsync(cancellationToken).ConfigureAwait(false);
        return TypedResults.Json(PartitionRows.Of(look, Math.Max(0, from), Math.Clamp(count, 0, MostRows)),
            OverviewJson.Default.PartitionPage);
    }
}
