using System.Diagnostics;
using System.Globalization;

namespace Daybook.Servers.Processes;

/// <summary>The children of a process, found and killed by their ids.</summary>
public static class ProcessTree
{
    /// <summary>The ids of the children that a process has now, started by any of its threads.</summary>
    public static IReadOnlyList<int> ChildrenOf(int id)
    {
        try
        {
            return [.. from thread in Directory.GetDirectories($"/proc/{id}/task")
                       from child in ChildrenOfThread(thread).Split(' ', StringSplitOptions.RemoveEmptyEntries)
                       select int.Parse(child, CultureInfo.InvariantCulture)];
        }
        catch (IOException)
        {
            return [];
        }
    }

    /// <summary>Whether a process has ended, be it that nobody has asked for its exit code yet.</summary>
    public static bool HasEnded(int id)
    {
        try
        {
            return File.ReadAllText($"/proc/{id}/stat") is var stat && stat[stat.LastIndexOf(')') + 2] is 'Z' or 'X';
        }
        catch (IOException)
        {
            return true;
        }
    }

    /// <summary>Kills processes with SIGKILL and waits until they are gone.</summary>
    public static Task KillAsync(IEnumerable<int> ids) => Task.WhenAll(ids.Select(KillAsync));

    private static string ChildrenOfThread(string thread)
    {
        try
        {
            return File.ReadAllText(Path.Combine(thread, "children"));
        }
        catch (IOException)
        {
            return ""; // it has ended since it was listed
        }
    }

    private static async Task KillAsync(int id)
    {
        try
        {
            using var process = Process.GetProcessById(id);
            process.Kill();
        }
        catch (Exception gone) when (gone is ArgumentException or InvalidOperationException)
        {
            // It had ended by itself.
        }
        await Wait.UntilAsync(() => HasEnded(id), $"process {id} had ended");
    }
}
