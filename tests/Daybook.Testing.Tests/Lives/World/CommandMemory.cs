namespace Daybook.Testing.Tests.Lives;

/// <summary>How long the simulated books remember commands. Their window is tiny, so that nearly every retry needs the index.</summary>
internal static class CommandMemory
{
    public const int Window = 8;

    /// <summary>Remembers every command of a life.</summary>
    public static void Long(DaybookOptions options) =>
        (options.CommandWindow, options.CommandRetention) = (Window, TimeSpan.FromDays(36_500));

    /// <summary>For a seeded fault.</summary>
    public static void Short(DaybookOptions options) => (options.CommandWindow, options.CommandRetention) = (Window, TimeSpan.Zero);
}
