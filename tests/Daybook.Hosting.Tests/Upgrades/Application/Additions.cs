using Daybook;
using Daybook.Orleans;

namespace Acme.Stock;

/// <summary>What the upgrade tests add to the template. It must compile with the previous release too.</summary>
public static class Additions
{
    /// <summary>Takes the place of the template's <c>OnReplicas</c>.</summary>
    public static DaybookBuilder AsConfigured(this DaybookBuilder book, IConfiguration configuration) => configuration["Mode"] switch
    {
        "standbys" => book,
        "spread" => book.OnReplicas(options => options.SpreadPartitions = true),
        _ => book.OnReplicas(),
    };

    public static DaybookBuilder AddWorkloads(this DaybookBuilder book) => book.AddTimers().AddReaction<Receipts>();

    public static void MapWorkloads(this WebApplication app)
    {
        app.MapGet("/process", (IBookStatus status) => new
        {
            Release = typeof(Book).Assembly.GetName().Version!.ToString(3),
            Owns = status.Partitions.Count > 0 && status.Partitions.All(partition => partition.IsOwned),
            Waits = status.Partitions.Any(partition => partition.OwnedBy is not null),
        });
        app.MapGet("/totals/{item}", async (string item, IDaybook book) =>
            await book.ReadAsync<Item>(item) is var read ? new { Sum = read.State?.Count ?? 0, Events = read.Version.Value } : null);
    }
}
