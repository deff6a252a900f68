using System.Globalization;
using Daybook.Files;

namespace Daybook.Cli.Diagnosis;

/// <summary>Checks the free space on the disk of a folder. Measuring its speed takes writes, so that is left to <c>daybook bench</c>.
/// </summary>
internal static class DiskDoctor
{
    private const long LeastFree = 1L << 30;

    public static Task RunAsync(Checkup checkup, string folder) => checkup.RunAsync("disk", () =>
    {
        var free = DiskSize.Of(folder).Free;
        return free >= LeastFree
            ? Task.FromResult(string.Create(CultureInfo.InvariantCulture, $"{free >> 20:N0} MiB free"))
            : throw new DaybookException(ErrorCode.InvalidArgument, string.Create(CultureInfo.InvariantCulture,
                $"{free >> 20:N0} MiB are free. A book stops when its disk is full. Free some space, or offload old ledgers with " +
                $"WithTiers."));
    });
}
