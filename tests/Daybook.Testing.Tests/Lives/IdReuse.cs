namespace Daybook.Testing.Tests.Lives;

/// <summary>An append to a new stream under the id of an earlier command, which the book must refuse.</summary>
internal sealed record IdReuse(Scope Scope, CommandId Id)
{
    public const string Refused = "id-reused";

    public async ValueTask<Outcome> SendAsync(Book book)
    {
        try
        {
            EventData[] events = [new("reuse.tried", "{}"u8.ToArray())];
            return await Scope.In(book).Streams.AppendAsync(new StreamId($"reuse/{Id}"), ExpectedVersion.Any, events, Id);
        }
        catch (DaybookException e) when (e.Code == ErrorCode.CommandIdReused)
        {
            return new Outcome.Rejected(Id, Refused, null);
        }
    }
}
