using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>A command that was sent, with its handler in one model.</summary>
internal abstract class SentCommand
{
    public abstract object Command { get; }

    /// <summary>The body that it was read from, if that has more members. It must pass the <see cref="MemberGuard"/>.</summary>
    public ForeignBody? Foreign { get; init; }

    /// <summary>Binds a command to its handler. One sent as an <see cref="object"/> or a base type is found by its own type.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/>.</exception>
    public static SentCommand Of<TCommand>(BookModel model, TCommand command)
        where TCommand : notnull =>
        model.TryCommand<TCommand>() is { } binding ? new SentCommand<TCommand>(binding, command) : Of(model, command.GetType(), command);

    /// <summary>The same for a command that is handled as the given type.</summary>
    public static SentCommand Of(BookModel model, Type type, object command) => model.Command(type).Accept(new Binder(command));

    /// <summary>Has it prepared, if its handler needs that.</summary>
    /// <returns>Its options, with what was prepared.</returns>
    public abstract ValueTask<CommandOptions> PrepareAsync(IInjectedObjects objects, CommandId id, CommandOptions options,
        CancellationToken cancellationToken);

    /// <summary>Finds out which aggregates it names.</summary>
    /// <param name="id">Its id.</param>
    /// <param name="options">Its options, with what was prepared.</param>
    /// <param name="fingerprint">That of the first sender; null where there was none.</param>
    /// <exception cref="DaybookException">It names none, or one by a bad key (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public abstract WriteRequest Request(CommandId id, CommandOptions options, ulong? fingerprint = null);

    /// <summary>A request that has its aggregates and its fingerprint, but cannot be decided.</summary>
    /// <exception cref="DaybookException">It names none, or one by a bad key (<see cref="ErrorCode.InvalidArgument"/>).</exception>
    public abstract WriteRequest Unprepared(CommandId id, TenantScope scope);

    /// <summary>Its outcome, with the result as the handler returned it.</summary>
    public abstract Outcome Open(Outcome outcome);

    public static SentCommand OfQuery(BookModel model, object query) => model.Query(query.GetType()).Accept(new Binder(query));

    private sealed class Binder(object command) : ICommandVisitor<SentCommand>
    {
        public SentCommand Visit<TCommand>(CommandBinding<TCommand> binding)
            where TCommand : notnull => new SentCommand<TCommand>(binding, (TCommand)command);
    }
}

/// <inheritdoc/>
internal sealed class SentCommand<TCommand>(CommandBinding<TCommand> binding, TCommand command) : SentCommand
    where TCommand : notnull
{
    public override object Command => command;

    public override ValueTask<CommandOptions> PrepareAsync(
        IInjectedObjects objects, CommandId id, CommandOptions options, CancellationToken cancellationToken) =>
        binding.PrepareAsync(objects, command, id, options, cancellationToken);

    public override WriteRequest Request(CommandId id, CommandOptions options, ulong? fingerprint) =>
        new CommandRequest<TCommand>(binding.For(command, options), command, id, options, fingerprint);

    public override WriteRequest Unprepared(CommandId id, TenantScope scope) =>
        new CommandRequest<TCommand>(binding, command, id, scope.Qualify(CommandOptions.None));

    public override Outcome Open(Outcome outcome) => binding.Result?.Open(outcome) ?? outcome;
}
