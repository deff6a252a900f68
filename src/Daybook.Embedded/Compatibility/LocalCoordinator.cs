using System.ComponentModel;
using System.Runtime.CompilerServices;
using Daybook.Files;

namespace Daybook.Embedded.Coordination;

public sealed partial class LocalCoordinator
{
    /// <summary>Opens the coordinator of a folder, on the thread pool.</summary>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public static Task<LocalCoordinator> OpenAsync(string folder, IFileSystem? files, CancellationToken cancellationToken) =>
        OpenAsync(folder, files, scheduler: null, cancellationToken);
}
