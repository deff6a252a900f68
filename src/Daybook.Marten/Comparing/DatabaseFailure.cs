using Npgsql;

namespace Daybook.Marten;

/// <summary>Tells a failure of the database, which ends a comparison, from one of the application's code, which it reports.</summary>
internal static class DatabaseFailure
{
    /// <summary>Marten wraps the driver's exceptions. One that the book has thrown is not about Marten's database.</summary>
    public static bool Is(Exception? error) => error is not (null or DaybookException or OperationCanceledException)
        && (error is NpgsqlException || Is(error.InnerException));
}
