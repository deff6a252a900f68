using System.Text;
using System.Text.Json;
using Daybook.Projections;

namespace Daybook.Testing.Scenarios;

/// <summary>Runs a scenario of a projection.</summary>
internal sealed class ProjectionRun<TDocument>(
    IDocumentProjection<TDocument> projection,
    StreamHistory history,
    IReadOnlyList<(string Key, TDocument? Document)> thens,
    string? failure) : IServiceProvider
    where TDocument : class
{
    public async Task RunAsync()
    {
        var builder = new DaybookBuilder().UseMemory().Configure(o => o.Partitions = 2)
            .AddProjection<IDocumentProjection<TDocument>, TDocument>();
        history.Register(builder);
        var clock = history.CreateClock();
        await using var book = await builder.OpenAsync(time: clock, services: this);
        Parking.Check("The projection", failure, await ProjectAsync(book, await history.WriteAsync(book, clock)));
        await CheckAsync(book.ReadModel<TDocument>());
    }

    /// <summary>Hands the book the one instance that is tested.</summary>
    object? IServiceProvider.GetService(Type serviceType) => serviceType == typeof(IDocumentProjection<TDocument>) ? projection : null;

    private async Task<DaybookException?> ProjectAsync(Book book, IEnumerable<Position> ends)
    {
        var name = ProjectionId.Of(projection.GetType()).Name;
        foreach (var end in ends)
        {
            try
            {
                await book.Projections.WaitForAsync(name, end);
            }
            catch (DaybookException e) when (e.Code == ErrorCode.PoisonEvent)
            {
                return e;
            }
        }
        return null;
    }

    private async Task CheckAsync(IReadModel<TDocument> model)
    {
        var text = new StringBuilder();
        foreach (var (key, expected) in thens)
        {
            var actual = await model.GetAsync(key);
            if (Json(actual) != Json(expected))
                text.Append($"'{key}'\n    expected {Json(expected)}\n    actual   {Json(actual)}\n");
        }
        if (text.Length > 0)
            throw new ScenarioException($"The read model is not as expected.\n{text}");
    }

    private static string Json(TDocument? document) => document is null ? "no document"
        : JsonSerializer.Serialize(document, JsonSerializerOptions.Web);
}
