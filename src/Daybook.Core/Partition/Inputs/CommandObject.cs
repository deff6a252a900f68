using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>A command whose type only its run-time type shows.</summary>
internal sealed record CommandObject(object Command) : ICommandVisitor<SentCommand>
{
    public SentCommand Visit<TCommand>(CommandBinding<TCommand> binding)
        where TCommand : notnull => new SentCommand<TCommand>(binding, (TCommand)Command);
}
