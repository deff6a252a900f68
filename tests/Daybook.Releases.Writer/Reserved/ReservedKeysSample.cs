using Daybook.Projections;
using Daybook.Releases.Features;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Reserved;

/// <summary>Keys, tags, unique values, data subjects and document keys that start with <c>@tenant:</c>, and belong to no tenant.</summary>
internal sealed class ReservedKeysSample(string folder) : Sample(folder)
{
    public const string Acme = "@tenant:acme/";

    /// <summary>Has the prefix, but not the form of a tenant's key.</summary>
    public const string Odd = "@tenant:a b";

    /// <summary>False opens the book as an application does that has not been changed since 0.1.0.</summary>
    public bool AllowsKeys { get; set; } = true;

    public override IEnumerable<Step> Steps =>
    [
        Step.Of(1, new Hold(Acme + "pending", FeaturesSample.Due)),
        Step.Of(2, new Enroll(Acme + "physics", "ada")),
        Step.Of(3, new Enroll(Acme + "physics", Odd)),
        Step.Of(4, new Enroll("biology", Odd)),
        Step.Of(5, new ChooseLogin(Acme + "m1", "taken")),
        Step.Of(6, new ChooseLogin("m2", Acme + "taken")),
        Step.Of(7, new Register(Acme + "ann", "Ann", "ann@example.com")),
    ];

    public override Step Next => Step.Of(9000, new Enroll(Acme + "physics", "ada"));

    protected override DaybookBuilder Builder()
    {
        var builder = base.Builder().AddHandlers(typeof(SeatHandlers)).AddHandlers(typeof(SchoolHandlers)).AddTimers()
            .AddProjection<Rosters, Roster>();
#if !ALL_KEYS_ALLOWED
        if (AllowsKeys)
            builder.AllowReservedKeys(Acme).AllowReservedKeys(Odd);
#endif
        return builder;
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        yield return await book.StateAsync<Seat>(Acme + "pending");
        yield return await book.StateAsync<Course>(Acme + "physics");
        yield return await book.StateAsync<Student>("ada");
        yield return await book.StateAsync<Student>(Odd);
        yield return await book.StateAsync<Member>(Acme + "m1");
        yield return await book.StateAsync<Member>("m2");
        yield return await book.StateAsync<Person>(Acme + "ann");
        foreach (var line in await book.EventsAsync($"course/{Acme}physics"))
            yield return line;
        await foreach (var e in book.Streams.ReadAllAsync(filter: FeaturesSample.Enrollments).Select(e => e.Recorded))
            yield return $"enrollment: tags {string.Join(", ", e.Tags!)}";
        await foreach (var line in book.DocumentsAsync<Roster>())
            yield return line;
    }
}

public sealed record Roster(string Course, int Students);

[Projection("rosters")]
public sealed class Rosters : IDocumentProjection<Roster>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is Enrolled e ? [e.Course] : [];

    public Roster Apply(string key, Roster? document, ProjectedEvent projected) => new(key, (document?.Students ?? 0) + 1);
}
