using Daybook.Embedded.Coordination;
using Daybook.Embedded.Store;
using Daybook.Embedded.Subjects;
using Daybook.Files;

namespace Daybook.Embedded;

/// <summary>Opens the parts of an embedded book so that not a byte of them changes, whichever release wrote them and however its process
/// ended.</summary>
internal static class ReadOnlyFolder
{
    /// <summary>The file in a book's folder that holds the keys of personal data.</summary>
    public const string KeysFile = "subject-keys.db";

    /// <summary>The file in a book's folder that holds the read models, unless the application has chosen another place.</summary>
    public const string ReadModelsFile = "read-models.db";

    /// <inheritdoc cref="ReadOnlyLedgerStore.Open"/>
    public static ReadOnlyLedgerStore OpenLedgers(string folder) => ReadOnlyLedgerStore.Open(Path.GetFullPath(folder));

    /// <summary>The coordination records in a folder. Every write fails.</summary>
    public static Task<LocalCoordinator> OpenCoordinatorAsync(string folder) =>
        LocalCoordinator.OpenAsync(Path.GetFullPath(folder), PhysicalFileSystem.ReadOnly);

    /// <summary>The keys of personal data in a file. Every write fails.</summary>
    public static SqliteSubjectKeyStore OpenKeys(string file) => new(file) { IsReadOnly = true };
}
