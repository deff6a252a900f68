using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Orleans.Tests.Providers;

public sealed record TallySum(int Sum);

/// <summary>The sums of the tallies whose keys have the prefix of <see cref="Announce"/>.</summary>
[Projection("tally_sums")]
public sealed class TallySums : IDocumentProjection<TallySum>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
        projected.Body is TallyEvent or GrainLogCleared && Announce.KeyOf(projected.Recorded) is { } key ? [key] : [];

    public TallySum? Apply(string key, TallySum? document, ProjectedEvent projected) => projected.Body switch
    {
        Added added => new TallySum((document?.Sum ?? 0) + added.Amount),
        Bonus bonus => new TallySum((document?.Sum ?? 0) + bonus.Amount),
        GrainLogCleared => null,
        _ => document,
    };
}

/// <summary>Copies the note of an event to the note grain with the same key.</summary>
[Reaction("announce")]
public sealed class Announce(IGrainFactory grains) : IReaction
{
    public const string Prefix = "watched-";

    public static string? KeyOf(RecordedEvent recorded) =>
        GrainStreams.GrainOf(recorded)?.Key.ToString() is { } key && key.StartsWith(Prefix, StringComparison.Ordinal) ? key : null;

    public bool Concerns(ProjectedEvent projected) => projected.Body is Added { Note.Length: > 0 } && KeyOf(projected.Recorded) is not null;

    public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
        await grains.GetGrain<ISingleNoteGrain>(KeyOf(context.Recorded)!).WriteAsync(new Note { Text = ((Added)context.Event).Note });
}
