using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Reactions;

namespace Daybook.Core.Operations;

/// <summary>What operators ask about dead letters.</summary>
internal static class LetterQueries
{
    /// <summary>The dead letters of all reactions, or of one <c>reaction</c>.</summary>
    public static Query<IReadOnlyList<DeadLetter>> List { get; } =
        Query.OfAnyBook("api/dead-letters?[reaction]", LetterQueryJson.Default.IReadOnlyListDeadLetter, ListAsync);

    private static Task<IReadOnlyList<DeadLetter>> ListAsync(IBookSource book, QueryArguments arguments, CancellationToken token) =>
        book.DeadLettersAsync(arguments.Text("reaction") is { } name ? RoutedDeadLetters.WithoutPrefix(name) : null, token);
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<DeadLetter>))]
internal sealed partial class LetterQueryJson : JsonSerializerContext;
