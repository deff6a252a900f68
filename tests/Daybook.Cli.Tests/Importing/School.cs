namespace Daybook.Cli.Tests.Importing;

/// <summary>An application with tags, also two of one category, and a unique value.</summary>
internal static class School
{
    public static DaybookBuilder Register(DaybookBuilder builder) => builder.AddHandlers(typeof(SchoolHandlers));

    internal sealed record Enroll(string Pupil, string Email);

    /// <summary>Names the pupil first, so its id is recorded in the partition of a copy.</summary>
    internal sealed record Attend(string Pupil, string Lesson);

    internal sealed record Pair(string Left, string Right);

    [EventType("school.enrolled")]
    internal sealed record Enrolled(string Email);

    [EventType("school.attended")]
    internal sealed record Attended([Tag] string Lesson, [Tag] string Pupil);

    [EventType("school.paired")]
    internal sealed record Paired([Tag("pupil")] string Left, [Tag("pupil")] string Right);

    internal sealed record Pupil([Unique("email-taken")] string Email, string History)
    {
        public static Pupil Create(Enrolled e) => new(e.Email, "");

        public Pupil Apply(Attended e) => this with { History = $"{History} {e.Lesson}" };

        public Pupil Apply(Paired e) => this with { History = $"{History} {e.Left}+{e.Right}" };
    }

    internal sealed record Lesson(string Pupils)
    {
        public static Lesson Create(Attended e) => new(e.Pupil);

        public Lesson Apply(Attended e) => new($"{Pupils} {e.Pupil}");
    }

    internal static class SchoolHandlers
    {
        public static Decision Handle(Enroll c, Pupil? pupil) =>
            pupil is null ? Decision.Emit(new Enrolled(c.Email)) : Decision.Reject("enrolled");

        public static Decision Handle(Attend c, Pupil pupil, Lesson? lesson) => Decision.Emit(new Attended(c.Lesson, c.Pupil));

        public static Decision Handle(Pair c, Pupil left, Pupil right) => Decision.Emit(new Paired(c.Left, c.Right));
    }
}
