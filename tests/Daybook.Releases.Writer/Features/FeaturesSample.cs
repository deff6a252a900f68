using Daybook.Releases.Samples;
using Daybook.Tiering;

namespace Daybook.Releases.Features;

/// <summary>Timers, results, headers, tags, unique values, personal data, a named subscription, and an encrypted backup.</summary>
internal sealed class FeaturesSample(string folder) : Sample(folder)
{
    public const string Subscription = "enrollments";

    /// <summary>When the timer of the seat <c>pending</c> is due, as that of the seat <c>bought</c> would have been.</summary>
    public static DateTimeOffset Due { get; } = new(2100, 1, 1, 0, 0, 0, TimeSpan.Zero);

    public static EventFilter Enrollments { get; } = new() { Types = ["enrolled.v1"] };

    public IUnderStore Backups => Under.Encrypted(Under.Folder(PathOf("backups")), new KeyRing(new EncryptionKey(1, new byte[32])));

    public override IEnumerable<Step> Steps =>
    [
        Step.Of(1, new Hold("fired", DateTimeOffset.UnixEpoch)),
        Step.Of(2, new Hold("pending", Due)),
        Step.Of(3, new Hold("bought", Due)),
        Step.Of(4, new Buy("bought")),
        Step.Of(5, new Enroll("physics", "ada"), CommandOptions.None.With("user", "ü")),
        Step.Of(6, new Enroll("physics", "bob")),
        Step.Of(7, new Enroll("physics", "cy")),
        Step.Of(8, new Enroll("physics", "dee")),
        Step.Of(9, new ChooseLogin("m1", "released")),
        Step.Of(10, new ChooseLogin("m1", "taken")),
        Step.Of(11, new ChooseLogin("m2", "taken")),
        Step.Of(12, new Register("kept", "Ann", "ann@example.com")),
        Step.Of(13, new Register("erased", "Ben", "ben@example.com")),
    ];

    public override Step Next => Step.Of(9000, new Enroll("physics", "ada"));

    protected override DaybookBuilder Builder() =>
        base.Builder().AddHandlers(typeof(SeatHandlers)).AddHandlers(typeof(SchoolHandlers)).AddTimers();

    protected override async Task WriteAsync()
    {
        await base.WriteAsync();
        await using var book = await OpenAsync();
        await BookReading.UntilAsync("the timer has fired", async () => (await book.ReadAsync<Seat>("fired")).State!.Expiries == 1);
        await book.PersonalData.ForgetAsync(StreamId.For("person", "erased"));
        await SubscribeAsync(book);
        await book.SettleAsync();
        await book.BackUpAsync(Backups);
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var seat in (string[])["fired", "pending", "bought"])
            yield return await book.StateAsync<Seat>(seat);
        yield return await book.StateAsync<Course>("physics");
        yield return await book.StateAsync<Student>("ada");
        yield return await book.StateAsync<Member>("m1");
        yield return await book.StateAsync<Person>("kept");
        yield return await book.StateAsync<Person>("erased");
        foreach (var line in (await book.EventsAsync("course/physics")).Concat(await book.EventsAsync("student/ada")))
            yield return line;
        await foreach (var e in book.Streams.ReadAllAsync(filter: Enrollments).Select(e => e.Recorded))
            yield return $"enrollment: tags {string.Join(' ', e.Tags!)}, user {e.Metadata.Headers?.GetValueOrDefault("user")}";
        foreach (var parked in await book.Streams.ParkedAsync(Subscription))
            yield return $"parked {parked.Stream.Value} {parked.Version.Value}: {parked.Reason}";
    }

    /// <summary>Acknowledges the first enrollment, parks the second, and leaves with the third in hand.</summary>
    private static async Task SubscribeAsync(Book book)
    {
        await foreach (var delivered in book.Streams.SubscribeAsync(Subscription, Enrollments))
        {
            var student = ((Enrolled)delivered.Deserialize()).Student;
            if (student == "bob")
                delivered.Park("no address");
            if (student == "cy")
                return;
        }
    }
}
