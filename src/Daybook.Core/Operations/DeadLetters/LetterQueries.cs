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

    /// <summary>Keeps a misspelled name from looking like a reaction without dead letters.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>: it does not run, and has no progress and no letters.
    /// </exception>
    public static async Task RequireReactionAsync(IBookSource book, string reaction, CancellationToken cancellationToken)
    {
        if (await book.ReactionsAsync(cancellationToken).ConfigureAwait(false) is not { } reactions)
            return;
        var (name, known) = (RoutedDeadLetters.WithoutPrefix(reaction), reactions.Select(RoutedDeadLetters.WithoutPrefix).ToHashSet());
        if (!known.Contains(name))
            known.UnionWith((await book.DeadLettersAsync(null, cancellationToken).ConfigureAwait(false)).Select(each => each.Reaction));
        if (known.Contains(name))
            return;
        var names = string.Join(", ", known.Order(StringComparer.Ordinal).Select(each => $"'{each}'"));
        throw new DaybookException(ErrorCode.UnknownType,
            $"The reaction '{name}' does not exist; {(known.Count == 0 ? "none has run yet" : $"there are: {names}")}.");
    }

    private static async Task<IReadOnlyList<DeadLetter>> ListAsync(IBookSource book, QueryArguments arguments, CancellationToken token)
    {
        var name = arguments.Text("reaction") is { } given ? RoutedDeadLetters.WithoutPrefix(given) : null;
        var letters = await book.DeadLettersAsync(name, token).ConfigureAwait(false);
        if (name is not null && letters.Count == 0)
            await RequireReactionAsync(book, name, token).ConfigureAwait(false);
        return letters;
    }
}

[JsonSourceGenerationOptions(JsonSerializerDefaults.Web)]
[JsonSerializable(typeof(IReadOnlyList<DeadLetter>))]
internal sealed partial class LetterQueryJson : JsonSerializerContext;
