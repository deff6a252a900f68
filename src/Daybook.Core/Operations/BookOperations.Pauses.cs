using Daybook.Core.Log;

namespace Daybook.Core.Operations;

internal abstract partial class BookOperations
{
    /// <summary>The name of a reaction or outlet with its prefix, which an operator may have left out.</summary>
    public static string NameOfReaction(string name) => ProgressRecords.WithPrefix(name);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the reaction is not among the paused.</exception>
    public static void RequirePaused(IEnumerable<PausedConsumer> paused, string reaction)
    {
        if (paused.All(each => each.Name != reaction))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{reaction}' is not paused, so nothing was changed. Pause it first, in the dashboard or with 'daybook reactions pause'.");
    }

    /// <inheritdoc cref="PauseList"/>
    public Task<IReadOnlyList<PausedConsumer>> PausesAsync(CancellationToken cancellationToken) =>
        QueryAsync<IReadOnlyList<PausedConsumer>>(cancellationToken);

    /// <inheritdoc cref="HostedOperations.PauseConsumerAsync"/>
    /// <returns>A warning; null for none.</returns>
    public virtual Task<string?> PauseConsumerAsync(string name, string? reason, CancellationToken cancellationToken) =>
        ActAsync("pause-consumer", new() { ["name"] = name, ["reason"] = reason }, cancellationToken);

    /// <inheritdoc cref="HostedOperations.ResumeConsumerAsync"/>
    public virtual Task ResumeConsumerAsync(string name, CancellationToken cancellationToken) =>
        ActAsync("resume-consumer", new() { ["name"] = name }, cancellationToken);

    /// <inheritdoc cref="HostedOperations.RewindAsync"/>
    public virtual Task<(long Events, string Note)> RewindAsync(RewindOrder order, CancellationToken cancellationToken) =>
        throw new DaybookException(ErrorCode.InvalidArgument,
            "A rewind needs the reaction's code to count its events. Specify a running node as http://HOST:PORT.");
}
