namespace Daybook.Testing.Scenarios;

/// <summary>The command of a scenario.</summary>
/// <param name="Command">The command.</param>
/// <param name="SendAsync">Sends it as its declared type.</param>
/// <param name="Streams">Finds the streams of the aggregates that it names.</param>
internal sealed record CommandStep(
    object Command, Func<Book, CommandId, ValueTask<Outcome>> SendAsync, Func<BookCatalog, IEnumerable<StreamId>> Streams)
{
    public static CommandStep Of<TCommand>(TCommand command, CommandOptions? options)
        where TCommand : notnull => new(
            command, (book, id) => book.SendAsync(command, id, options), catalog => catalog.TargetsOf(command).Select(each => each.Stream));
}
