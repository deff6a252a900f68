using Daybook.Files;

namespace Daybook.Testing.Faults;

/// <summary>What Windows refuses, with the exceptions that .NET throws there. The caller holds the lock of the file system.</summary>
internal sealed class SimulatedWindows(FileFaults faults, SimulatedNames names, int seed)
{
    private readonly Random _random = new(seed); // separate, so that violations do not change what survives a crash
    private readonly Dictionary<string, int> _refusalsLeft = [];
    private readonly Dictionary<SimulatedFile, SimulatedContent> _open = [];

    public void Opened(SimulatedFile file, SimulatedContent content) => _open.Add(file, content);

    public void Closed(SimulatedFile file) => _open.Remove(file);

    public void CloseAll() => _open.Clear();

    /// <summary>Checks a file that is to be replaced or deleted.</summary>
    public void CheckClosed(FileOperation operation, string path)
    {
        if (faults.WindowsRules && names.Contains(path) && _open.ContainsValue(names.Find(path)))
            throw InUse(operation, path, "it is open");
    }

    /// <summary>Checks the path of a new file or folder.</summary>
    /// <param name="path">The path.</param>
    /// <param name="former">The path that the file has now, if it is renamed.</param>
    public void CheckName(string path, string? former = null)
    {
        if (!faults.WindowsRules)
            return;
        var parts = path[Path.GetPathRoot(path.AsSpan()).Length..].Split(Path.DirectorySeparatorChar);
        if (parts.FirstOrDefault(part => part is not ("." or "..") && FileNames.IsReservedOnWindows(part)) is { } reserved)
            throw new IOException($"Windows does not allow the name '{reserved}' in '{path}'.");
        if (names.OtherSpellingOf(path) is { } other && other != former)
            throw new IOException($"The file '{path}' already exists as '{other}'. Windows ignores the case of names.");
    }

    /// <summary>Throws if another program happens to hold the file. It lets go before a retry would sleep.</summary>
    public void InjectViolation(FileOperation operation, string path)
    {
        if (!_refusalsLeft.Remove(path, out var left) && names.Contains(path) && _random.NextDouble() < faults.SharingViolationRate)
            left = _random.Next(1, FileRetry.ImmediateRetries + 1);
        if (left == 0)
            return;
        _refusalsLeft[path] = left - 1;
        throw InUse(operation, path, "it is being used by another process");
    }

    private static Exception InUse(FileOperation operation, string path, string why) => operation == FileOperation.Rename
        ? new UnauthorizedAccessException($"Access to the path '{path}' is denied, because {why}.")
        : new IOException($"The process cannot access the file '{path}', because {why}.", FileRetry.SharingViolation);
}
