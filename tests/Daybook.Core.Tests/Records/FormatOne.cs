namespace Daybook.Core.Tests.Records;

/// <summary>The fixtures of journal formats 1 and 2, which have every kind of record at least once.</summary>
internal static class FormatOne
{
    public const string File = "journal-v1.txt";
    public const string FileOfFormatTwo = "journal-v2.txt";
    public static readonly CommandOptions Options = new()
    {
        CausationId = "cause", CorrelationId = "correlation", Tenant = "tenant",
        TraceParent = "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01",
    };

    public static CommandId Id(int number) => new(new Guid(number, 0, 0, [0, 0, 0, 0, 0, 0, 0, 1]));
}
