using System.Text.Json;

namespace Daybook.Testing.Scenarios;

/// <summary>Notes the commands that are sent to a book, each id once.</summary>
[Authorizes(false)]
internal sealed class SentCommands : ICommandBehavior
{
    private readonly List<(CommandId Id, string Text)> _sent = [];

    /// <summary>The ids of commands that are left out, since the scenario itself sends them.</summary>
    public HashSet<CommandId> Own { get; } = [];

    /// <summary>The commands as lines of text, in their order.</summary>
    public IReadOnlyList<string> Lines
    {
        get
        {
            lock (_sent)
                return [.. _sent.DistinctBy(sent => sent.Id).Select(sent => sent.Text)];
        }
    }

    /// <summary>For example <c>Deposit {"account":"alice","amount":5}</c>. Two commands are equal if their lines are.</summary>
    public static string Line(object command) =>
        $"{command.GetType().Name} {JsonSerializer.Serialize(command, command.GetType(), JsonSerializerOptions.Web)}";

    public ValueTask<Outcome> HandleAsync(
        object command, CommandId id, CommandOptions options, NextBehavior next, CancellationToken cancellationToken)
    {
        lock (_sent)
        {
            if (!Own.Contains(id))
                _sent.Add((id, Line(command)));
        }
        return next(options);
    }
}
