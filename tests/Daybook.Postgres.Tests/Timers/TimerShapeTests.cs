using Daybook.Postgres.Schema;

namespace Daybook.Postgres.Tests.Timers;

/// <summary>With another fingerprint, the timer table of every existing database would park.</summary>
public sealed class TimerShapeTests
{
    [Fact]
    public void Timer_table_has_the_fingerprint_that_0_1_0_stored() => Assert.Equal(
        "events daybook.command-cancelled.v1, daybook.command-scheduled.v1, daybook.timers-ended.v1; document { At: DateTimeOffset, " +
        "Command: { Body: Byte[], CausationId: String, CorrelationId: String, Headers: IReadOnlyDictionary<String, String>, Id: Guid, " +
        "Tenant: String, Type: String }, Ended: { At: DateTimeOffset, Timer: Guid, Version: Int64 }, Timer: Guid, Version: Int64 }",
        ProjectionShape.OfDocument(TypeOf("TimerTable"), TypeOf("TimerRow")));

    private static Type TypeOf(string name) => typeof(Book).Assembly.GetType($"Daybook.Core.Features.{name}", throwOnError: true)!;
}
