using System.Diagnostics;
using System.Diagnostics.CodeAnalysis;
using System.Runtime.InteropServices;
using System.Text;
using Daybook.Scheduling;

namespace Daybook.Bookie.Local;

/// <summary>The signals that a child process is sent, with their numbers on Linux.</summary>
internal enum ChildSignal
{
    Quit = 3,
    Kill = 9,
    Terminate = 15,
    Continue = 18,
    Stop = 19,
}

/// <summary>
/// A program that never outlives this process: on Linux the kernel kills it, however this process ends. The kernel does so when the thread
/// that started the program ends, so each program has a thread of its own, which reads its output until the end.
/// </summary>
internal sealed class ChildProcess : IAsyncDisposable
{
    public const string Setpriv = "/usr/bin/setpriv";

    private static readonly TimeSpan s_grace = TimeSpan.FromSeconds(5);
    private static readonly string[] s_guard = File.Exists(Setpriv) ? [Setpriv, "--pdeathsig", "KILL", "--"] : [];

    private readonly Promise<bool> _started = new(Scheduler.ThreadPool);
    private readonly Promise<int> _ended = new(Scheduler.ThreadPool);
    private readonly Process _process;
    private volatile string _lastLine = "";

    private ChildProcess(string program, IEnumerable<string> args)
    {
        string[] command = [.. s_guard, "/bin/sh", "-c", "exec \"$@\" 2>&1", "sh", program, .. args];
        _process = new Process { StartInfo = new ProcessStartInfo(command[0], command[1..]) { RedirectStandardInput = true,
            RedirectStandardOutput = true, StandardOutputEncoding = Encoding.UTF8 } };
    }

    /// <summary>The process id.</summary>
    public int Id { get; private set; }

    /// <summary>The exit code once the program has ended; 128 and the signal for one that was killed. Null before.</summary>
    public int? ExitCode => _ended.Task.IsCompletedSuccessfully ? _ended.Task.Result : null;

    /// <summary>Starts a program.</summary>
    /// <param name="program">Its name on PATH, or its path.</param>
    /// <param name="args">Its arguments.</param>
    /// <param name="onLine">Receives each line that it writes, to its standard output or error.</param>
    [SuppressMessage("ApiDesign", "RS0030", Justification = "The program lives as long as the thread that started it.")]
    public static async Task<ChildProcess> StartAsync(string program, IEnumerable<string> args, Action<string>? onLine = null)
    {
        var child = new ChildProcess(program, args);
        new Thread(() => child.Run(onLine)) { IsBackground = true, Name = program }.Start();
        await child._started.Task;
        return child;
    }

    /// <summary>Waits for a condition that the lines of the program bring about.</summary>
    /// <exception cref="IOException">The program has ended; the message has its last line.</exception>
    public async Task UntilAsync(Task condition, CancellationToken cancellationToken)
    {
        if (await Task.WhenAny(condition, _ended.Task).WaitAsync(cancellationToken) != condition)
            throw new IOException($"A process of the cluster has ended with {ExitCode}: {_lastLine}");
    }

    /// <summary>Sends a signal; does nothing if the program has ended.</summary>
    public void Send(ChildSignal signal)
    {
        if (ExitCode is null)
            _ = kill(Id, NumberOf(signal));
    }

    /// <summary>Sends a signal, and waits a little for the program to end by it.</summary>
    public async Task EndAsync(ChildSignal signal)
    {
        Send(signal);
        await Task.WhenAny(_ended.Task, Task.Delay(s_grace, TimeProvider.System));
    }

    /// <summary>Kills the program if it still runs, and waits until it is gone.</summary>
    public async ValueTask DisposeAsync()
    {
        Send(ChildSignal.Kill);
        await _ended.Task;
        _process.Dispose();
    }

    private static int NumberOf(ChildSignal signal) => signal switch
    {
        ChildSignal.Stop when !OperatingSystem.IsLinux() => 17, // macOS and the BSDs
        ChildSignal.Continue when !OperatingSystem.IsLinux() => 19,
        _ => (int)signal,
    };

    private void Run(Action<string>? onLine)
    {
        try
        {
            _process.Start();
            Id = _process.Id;
        }
        catch (Exception e)
        {
            _started.TrySetException(e);
            return;
        }
        _started.TrySetResult(true);
        while (_process.StandardOutput.ReadLine() is { } line)
        {
            _lastLine = line;
            onLine?.Invoke(line);
        }
        _process.WaitForExit();
        _ended.TrySetResult(_process.ExitCode);
    }

    [DllImport("libc")]
    [DefaultDllImportSearchPaths(DllImportSearchPath.SafeDirectories)]
    private static extern int kill(int pid, int signal);
}
