namespace Daybook.Postgres;

/// <summary>The schemas that a build uses.</summary>
/// <param name="Book">The schema of the book, which all its projections share: the place for functions that both indexes and readers call.
/// Not quoted.</param>
/// <param name="Build">Holds the tables of this build alone. Needs no quotes.</param>
/// <param name="Shown">
/// The schema that readers of this version use. It has a view with the same name for each table of the current build. Needs no quotes.
/// </param>
public sealed record ProjectionSchemas(string Book, string Build, string Shown);
