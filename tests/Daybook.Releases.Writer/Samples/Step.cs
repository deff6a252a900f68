using System.Globalization;

namespace Daybook.Releases.Samples;

/// <summary>A command with its id, which can be sent any number of times.</summary>
internal sealed record Step(CommandId Id, Func<Book, ValueTask<Outcome>> SendAsync)
{
    /// <summary>Whether another step has the same id, so that only a retry can tell their outcomes apart.</summary>
    public bool SharesId { get; init; }

    public static Step Of<TCommand>(int number, TCommand command, CommandOptions? options = null)
        where TCommand : notnull => new(IdOf(number), book => book.SendAsync(command, IdOf(number), options));

    /// <summary>Ids that differ in few bytes keep the archives small.</summary>
    public static CommandId IdOf(int number) => new(new Guid(number, 0, 0, [0, 0, 0, 0, 0, 0, 0, 1]));

    /// <summary>The line for an outcome of this command.</summary>
    public string Describe(Outcome? outcome) => $"outcome {Id.Value}: " + outcome switch
    {
        null => "none",
        Outcome.Accepted accepted => string.Create(CultureInfo.InvariantCulture,
            $"accepted, version {accepted.Version.Value} at {accepted.Position.Partition.Value}@{accepted.Position.Offset.Value}")
#if !PREVIEW
            + (accepted.Result is { } result ? $", result {result}" : "")
#endif
            ,
        Outcome.Rejected rejected => $"rejected, {rejected.Reason}, {rejected.Detail}",
        Outcome.Conflict conflict => $"conflict, {conflict.Stream.Value} is at {conflict.Actual.Value}",
        _ => "in doubt",
    };
}
