using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Subjects.Indirect;

/// <summary>The fields that the search for plain values returns can be redacted as they are, whatever their types.</summary>
public sealed class PlainValueRepairTests
{
    private const string Type = "indirect.checked-in";

    [Fact]
    public async Task Times_and_ids_get_their_defaults()
    {
        var stored = new ReleasedBook(builder => builder.UseSubjectKeys(new MemorySubjectKeyStore()));
        var body = """
            {"born":"1990-05-17","passport":{"id":"6f2d2a5e-0000-4000-8000-000000000001","issued":"2020-01-02T03:04:05+01:00",
            "office":"Leeds"},"wakes":"06:30:00"}
            """u8.ToArray();
        await using (var old = await stored.OpenAsync())
            await old.Streams.AppendAsync(new("traveler/ann"), ExpectedVersion.Any, new EventData[] { new(Type, body) }, Books.NewId());
        await using var book = await stored.Builder().AddAggregate<Traveler>().OpenAsync();

        var plain = Assert.Single(await book.Admin.FindUnprotectedEventsAsync());
        await book.Admin.RedactAsync(new(plain.Stream, [plain.Version], plain.Fields, "Stored without encryption"));

        Assert.Empty(await book.Admin.FindUnprotectedEventsAsync());
        Assert.Equal(new(default(DateOnly), new(default, default, "[redacted]"), default(TimeOnly)),
            (await book.ReadAsync<Traveler>("ann")).State);
    }

    public sealed record Passport(Guid Id, DateTimeOffset Issued, string Office);

    [EventType(Type)]
    public sealed record CheckedIn([PersonalData] DateOnly? Born, [PersonalData] Passport? Passport, [PersonalData] TimeOnly? Wakes);

    public sealed record Traveler(DateOnly? Born, Passport? Passport, TimeOnly? Wakes)
    {
        public static Traveler Create(CheckedIn e) => new(e.Born, e.Passport, e.Wakes);
    }
}
