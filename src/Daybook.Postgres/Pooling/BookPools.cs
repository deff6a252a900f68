using System.Runtime.CompilerServices;
using Daybook.Postgres.Watching;

namespace Daybook.Postgres.Pooling;

/// <summary>The pools of one book. A part that is configured separately uses one of them if it connects in the same way.</summary>
internal sealed class BookPools
{
    private static readonly ConditionalWeakTable<IStorageBuilder, BookPools> s_books = [];

    internal ConnectionPool? OfStore { get; set; }

    internal ConnectionPool? OfReadModels { get; set; }

    internal static BookPools Of(IStorageBuilder book) => s_books.GetValue(book, static _ => new());

    /// <summary>Finds an open pool, which from now on also watches the part's transactions.</summary>
    /// <param name="origin">The part's data source or connection string.</param>
    /// <param name="schemas">The part's schema.</param>
    internal ConnectionPool? Share(object? origin, WatchedSchemas schemas)
    {
        var pool = Array.Find([OfStore, OfReadModels], each => each is { IsHeld: true, Plan.Origin: { } own } && own.Equals(origin));
        pool?.Plan.Schemas.Include(schemas);
        return pool;
    }
}
