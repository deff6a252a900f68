namespace Daybook.Postgres;

/// <summary>The names of the PostgreSQL schemas that a projection writes to and is queried through.</summary>
/// <param name="Book">
/// The unquoted name of the schema that all of the book's projections share. Put SQL functions here if both indexes and queries call them.
/// </param>
/// <param name="Build">
/// The name of the schema that holds the projection's tables. Each rebuild gets a new schema. The name needs no quotes.
/// </param>
/// <param name="Shown">
/// The name of the PostgreSQL schema to use in SQL queries of this projection version. It has a view of each table currently in use, with
/// the same name as the table. The schema name needs no quotes.
/// </param>
public sealed record ProjectionSchemas(string Book, string Build, string Shown);
