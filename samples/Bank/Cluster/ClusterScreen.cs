namespace Bank.Cluster;

/// <summary>
/// Shows a table above a prompt. On a terminal it changes in place, and what is being typed stays; elsewhere each line is written when it
/// changes. Safe for many threads.
/// </summary>
internal sealed class ClusterScreen(TextWriter output, bool isTerminal)
{
    private const string Prompt = "kill N, freeze N, thaw N, stop N, add, quit> ";

    private readonly Lock _lock = new();
    private readonly TextWriter _terminal = TerminalText.Unwrap(output);
    private string[] _shown = [];

    /// <summary>Shows the lines of the table in place of the last ones.</summary>
    public void Show(string[] lines)
    {
        lock (_lock)
        {
            if (!isTerminal)
                WriteAll(lines.Except(_shown));
            else if (lines.Length == _shown.Length)
                _terminal.Write($"\e7\e[{lines.Length}A\r{string.Concat(lines.Select(Overwriting))}\e8");
            else
                Draw(lines);
            output.Flush();
            _shown = lines;
        }
    }

    /// <summary>Takes note of a line that was typed at the prompt, and answers it above the table.</summary>
    public void Answer(string answer)
    {
        lock (_lock)
        {
            if (isTerminal)
                _terminal.Write($"\e[{_shown.Length + 1}A\r\e[J");
            if (answer.Length > 0)
                output.WriteLine(answer);
            if (isTerminal)
                Draw(_shown);
            output.Flush();
        }
    }

    private static string Overwriting(string line) => $"{Cut(TerminalText.Escape(line))}\e[K\n";

    private static string Cut(string line) => line.Length < Console.WindowWidth ? line : line[..Math.Max(0, Console.WindowWidth - 1)];

    private void Draw(string[] lines)
    {
        if (_shown.Length > 0 && lines.Length != _shown.Length)
            _terminal.Write($"\e[{_shown.Length}A\r\e[J");
        WriteAll(lines.Select(Cut));
        output.Write(Prompt);
    }

    private void WriteAll(IEnumerable<string> lines)
    {
        foreach (var line in lines)
            output.WriteLine(line);
    }
}
