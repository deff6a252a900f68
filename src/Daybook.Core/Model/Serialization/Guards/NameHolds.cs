namespace Daybook.Core.Model;

/// <summary>
/// What a release must not do after a rollback, because another release has stored data under other names. Each entry has the error for
/// what it affects. It does not change once the book serves the model.
/// </summary>
internal sealed class NameHolds
{
    /// <summary>The categories that lack events, because those were written without their tag.</summary>
    public Dictionary<string, string> Categories { get; } = [];

    public List<(CommandBinding Command, LostTimer Timer)> Timers { get; } = [];

    public List<LostStep> Steps { get; } = [];

    public List<Substitute> Substitutes { get; } = [];

    public void ApplyTo(BookModel model)
    {
        model.Shapes.Holds = this;
        foreach (var command in model.Commands)
            command.LostTimers = [.. Timers.Where(each => each.Command == command).Select(each => each.Timer)];
    }
}

/// <summary>A timer that a command would have cancelled or replaced in another release, but cannot name in this one.</summary>
internal sealed record LostTimer(string Category, string Name, string Error);

/// <summary>A step under which another release may have sent a command that the reaction now sends under another.</summary>
internal sealed record LostStep(string Reaction, string Name, string Error);

/// <summary>A reaction or outlet that has run in place of another, and may be the same one under another name.</summary>
/// <param name="Reaction">The one that is registered now.</param>
/// <param name="Name">The one that has run instead.</param>
/// <param name="Error">Null if the application declares that both are the same.</param>
internal sealed record Substitute(string Reaction, string Name, string? Error);
