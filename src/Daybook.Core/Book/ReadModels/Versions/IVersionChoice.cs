using Daybook.Projections;

namespace Daybook;

/// <summary>Chooses the stored version for each projection class of the application.</summary>
internal interface IVersionChoice
{
    /// <param name="projection">The class.</param>
    /// <param name="canRebuild">Whether the sink can give it a new version that its readers find.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: its attributes are not valid.</exception>
    ProjectionId Choose(Type projection, bool canRebuild);

    /// <summary>Refuses changed code that cannot be rebuilt whole. Code that has run before is never refused.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message lists all of it.</exception>
    ValueTask RequireRebuildsAsync(CancellationToken cancellationToken) => default;

    /// <inheritdoc cref="ProjectionRunnerContext.RecordCode"/>
    ValueTask RecordAsync(string projection, CancellationToken cancellationToken) => default;

    /// <summary>Whether no process runs the chosen version any more, and one runs other code with the same declared version.</summary>
    ValueTask<bool> HasMovedAsync(ReadModelGate? gate, CancellationToken cancellationToken) => default;
}

/// <summary>The choice where code cannot be compared, or the sink does not record it.</summary>
internal sealed class DeclaredVersions : IVersionChoice
{
    public ProjectionId Choose(Type projection, bool canRebuild) => ProjectionId.Of(projection);
}
