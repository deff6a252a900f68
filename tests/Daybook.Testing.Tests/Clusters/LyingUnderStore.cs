using System.Text;
using Daybook.Memory;
using Daybook.Testing.Faults;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>An under-store that fails for every tenth object, loses every tenth, and changes a bit in every tenth read.</summary>
internal static class LyingUnderStore
{
    /// <summary>The outage of an object ends, because an interrupted upload is continued under the same names.</summary>
    private const int FailuresPerObject = 3;

    public static FaultyUnderStore Create()
    {
        var (reads, failures) = (0, new Dictionary<string, int>());
        return new FaultyUnderStore(new MemoryUnderStore())
        {
            Throw = name => Happens(name, 1) && (failures[name] = failures.GetValueOrDefault(name) + 1) <= FailuresPerObject
                ? new DaybookException(ErrorCode.Unavailable, "The under-store is away.")
                : null,
            Loses = name => Happens(name, 2),
            Changes = _ => ++reads % 10 == 0,
        };
    }

    /// <summary>By its name, so that the same run has the same faults. The mark of the place is spared.</summary>
    private static bool Happens(string name, int fault) =>
        name.Split('/') is not [_, "book" or "owner"] && Crc32C.Compute(Encoding.ASCII.GetBytes(name)) % 10 == fault;
}
