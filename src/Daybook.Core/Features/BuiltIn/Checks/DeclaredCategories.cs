using System.Reflection;
using Daybook.Core.Model;
using Daybook.Projections;

namespace Daybook.Core.Features;

/// <summary>Finds <see cref="ProjectionAttribute.Categories"/> that no aggregate or stream has. The read model would lack those events and
/// still count as caught up.</summary>
internal sealed class DeclaredCategories(CheckedBook book, IEnumerable<(string Name, Type Class)> consumers) : IOpeningCheck
{
    public DaybookException? Refusal { get; private set; }

    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        foreach (var (name, type) in consumers)
        {
            var declared = type.GetCustomAttribute<ProjectionAttribute>()?.Categories ?? [];
            foreach (var category in declared.Except(book.Models.Now.Aggregates.Select(each => each.Category)))
            {
                if (!await book.StreamsAsync(category, cancellationToken).AnyAsync(cancellationToken).ConfigureAwait(false))
                    Report($"The projection '{name}'", category, declared);
            }
        }
        return true;
    }

    private void Report(string user, string category, string[] declared)
    {
        book.Models.UnknownNames.Warn(user, "category", category);
        if (Misspelling.OfCategory(book.Models.Now, category) is { IsCertain: true } mistake && !declared.Contains(mistake.Meant))
            Refusal = new DaybookException(ErrorCode.InvalidArgument,
                $"{user} names the category '{category}', which the book does not have. Use its stored name, '{mistake.Meant}', and " +
                "raise the projection's Version.");
    }
}
