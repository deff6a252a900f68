using System.Collections.Immutable;
using Daybook.Postgres.Schema;

namespace Daybook.Postgres.Watching;

/// <summary>The schemas of a book that a pool serves; null for a part that is stored elsewhere. Safe for concurrent use.</summary>
internal sealed class WatchedSchemas(string? store, string? models, string? keys)
{
    private ImmutableArray<(string Schema, string Lock)> _all =
    [
        .. new[] { store, models }.OfType<string>().Select(schema => (schema, $"daybook schema {schema}")),
        .. new[] { keys }.OfType<string>().Select(schema => (schema, $"{new SchemaName(schema)}.subject_keys")),
    ];

    internal string? Store => store;

    internal string[] All => [.. _all.Select(each => each.Schema)];

    /// <summary>The names of the advisory locks under which the schemas are created and migrated.</summary>
    internal string[] LockNames => [.. _all.Select(each => each.Lock)];

    /// <summary>Adds the schemas of a part that shares the pool.</summary>
    internal void Include(WatchedSchemas part)
    {
        if (!part._all.All(_all.Contains))
            ImmutableInterlocked.Update(ref _all, all => [.. all.Union(part._all)]);
    }
}
