namespace Daybook.Testing.Tests.Lives;

/// <summary>
/// How long the simulated books remember commands. Retries of any age need a long memory, but a truncation never passes a command in the
/// window. So a book with a large window is truncated by a process with a small one, and the life retries no command from before that.
/// </summary>
internal static class CommandMemory
{
    private const int SmallWindow = 8;

    /// <summary>Whether <see cref="Long"/> keeps a journal from being truncated.</summary>
    public static bool LimitsTruncation
    {
        get
        {
            var options = new DaybookOptions();
            Long(options);
            return options.CommandWindow > SmallWindow;
        }
    }

    /// <summary>Remembers every command of a life.</summary>
    public static void Long(DaybookOptions options) =>
        (options.CommandWindow, options.CommandRetention) = (SmallWindow, TimeSpan.FromDays(36_500));

    public static void Short(DaybookOptions options) => (options.CommandWindow, options.CommandRetention) = (SmallWindow, TimeSpan.Zero);
}
