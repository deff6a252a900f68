using Daybook.Releases.Tests.Support;
using Microsoft.Data.Sqlite;

namespace Daybook.Releases.Tests.Books;

/// <summary>The events table, added to books that a release has written.</summary>
public sealed class EventsTableTests
{
    public static TheoryData<string, string> Books => Fixture.Of("accounts", "in-doubt", "truncated", "repartitioned");

    [Theory]
    [MemberData(nameof(Books))]
    public async Task Table_fills_with_the_events_that_readers_get(string release, string name)
    {
        using var fixture = new Fixture(release, name);
        await using var book = await fixture.Sample.OpenAsync(with: builder => builder.AddEventsTable());
        var events = await book.Streams.ReadAllAsync().Select(e => e.Recorded).Where(e => e.Type != "daybook.data-subject-forgotten.v1")
            .ToListAsync();
        foreach (var last in events.GroupBy(e => e.Position.Partition))
            await book.Projections.WaitForAsync("events", last.Last().Position);

        var file = Path.Combine(fixture.Sample.BookFolder, "read-models.db");
        await using var connection = new SqliteConnection($"Data Source={file};Pooling=false");
        await connection.OpenAsync();
        await using var select = new SqliteCommand(
            "SELECT group_concat(stream || '#' || version, ' ') FROM projection_events WHERE json_valid(body)", connection);
        var rows = (string)(await select.ExecuteScalarAsync())!;
        Assert.Equal(events.Select(e => $"{e.Stream}#{e.Version}").Order(), rows.Split(' ').Order());
        Assert.All(book.Projections.Status.Where(status => status.Projection.Name == "events"), status => Assert.Null(status.Error));
    }
}
