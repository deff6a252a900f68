using System.Reflection;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Finds <see cref="ProjectionAttribute.Categories"/> that no aggregate or stream has. The read model would lack those events and
/// still count as caught up.</summary>
internal sealed class DeclaredCategories(CheckedBook book, IEnumerable<(string Name, Type Class)> consumers) : IOpeningCheck
{
    /// <summary>Refuses a category that resembles a registered one. The others only get a warning, once the book is open.</summary>
    public static async ValueTask RequireKnownAsync(
        BookModel model, IEnumerable<(string Name, Type Class)> consumers, StoredStreams streams, CancellationToken cancellationToken)
    {
        var mistakes = new ModelMistakes();
        foreach (var (user, category, declared) in WithoutAggregate(model, consumers))
        {
            if (Misspelling.OfCategory(model, category) is not { } mistake || declared.Contains(mistake.Meant))
                continue;
            if (await streams.AreEmptyAsync([category], cancellationToken).ConfigureAwait(false))
                mistakes.Add(mistake.Refusal(user, ", and raise the projection's Version"));
        }
        mistakes.ThrowIfAny();
    }

    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        foreach (var (user, category, _) in WithoutAggregate(book.Models.Now, consumers))
        {
            if (!await book.StreamsAsync(category, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false))
                book.Models.UnknownNames.Warn(user, "category", category);
        }
        return true;
    }

    private static IEnumerable<(string User, string Category, string[] Declared)> WithoutAggregate(
        BookModel model, IEnumerable<(string Name, Type Class)> consumers) =>
        from consumer in consumers
        let declared = consumer.Class.GetCustomAttribute<ProjectionAttribute>()?.Categories ?? []
        from category in declared.Except(model.Aggregates.Select(each => each.Category)).Except(model.RawNames)
        select ($"The projection '{consumer.Name}'", category, declared);
}
