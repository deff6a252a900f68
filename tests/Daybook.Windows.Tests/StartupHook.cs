using System.Runtime.InteropServices;

/// <summary>
/// Works around a defect of Wine 8, in every .NET process that the tests start there. While Wine unwinds a stack, it links a record on that
/// stack into a list of the thread, which 64-bit Windows does not do. .NET 10 jumps to the catch block without returning to Wine, so the
/// record stays in the list, and the thread's next exception through native frames (such as reflection's) crashes the process.
/// </summary>
/// <remarks>The runtime finds this class by its name, outside any namespace.</remarks>
internal static class StartupHook
{
    private const nint CurrentThread = -2, EndOfList = -1;

    [ThreadStatic]
    private static nint s_outermost;

    public static void Initialize() => AppDomain.CurrentDomain.FirstChanceException += (_, _) => DropUnwindRecords();

    /// <summary>Keeps only the outermost record, which reports unhandled exceptions.</summary>
    private static void DropUnwindRecords()
    {
        var basicInformation = new nint[6];
        if (NtQueryInformationThread(CurrentThread, 0, basicInformation, basicInformation.Length * nint.Size, 0) != 0)
            return;
        var head = basicInformation[1]; // the thread's environment block begins with the list
        if (s_outermost == 0)
        {
            s_outermost = EndOfList;
            for (var record = Marshal.ReadIntPtr(head); record is not (EndOfList or 0); record = Marshal.ReadIntPtr(record))
                s_outermost = record;
        }
        Marshal.WriteIntPtr(head, s_outermost);
    }

    [DllImport("ntdll.dll"), DefaultDllImportSearchPaths(DllImportSearchPath.System32)]
    private static extern int NtQueryInformationThread(nint thread, int kind, [Out] nint[] information, int length, nint written);
}
