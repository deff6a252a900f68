using Daybook.Core.Model;
using Daybook.Reactions;

namespace Daybook.Core.Features;

/// <summary>The dead letters in the scope of each caller. They keep their stored names, and either name selects one.</summary>
internal sealed class AmbientDeadLetters(IDeadLetters all, AmbientTenant ambient) : IDeadLetters
{
    public async ValueTask<IReadOnlyList<DeadLetter>> ListAsync(string? reaction = null, CancellationToken cancellationToken = default)
    {
        var scope = ambient.DataScope;
        return [.. (await all.ListAsync(reaction, cancellationToken).ConfigureAwait(false)).Where(letter => scope.Contains(letter.Stream))];
    }

    public ValueTask<ReplayResult> ReplayAsync(
        string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken = default) =>
        all.ReplayAsync(reaction, Stored(stream), version, cancellationToken);

    public ValueTask<bool> DropAsync(
        string reaction, StreamId stream, StreamVersion version, CancellationToken cancellationToken = default) =>
        all.DropAsync(reaction, Stored(stream), version, cancellationToken);

    private StreamId Stored(StreamId stream) =>
        ambient.DataScope is var scope && scope.Contains(stream) ? stream : scope.Qualify(stream);
}
