using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>
/// Finds an Orleans grain or grain state that has lost its streams: one name is gone, and another is new to the book. The silos of a
/// cluster may have different grains, so a release is compared with the recorded list that is most like its own.
/// </summary>
internal sealed class RenamedGrains(NameCheck check)
{
    public async ValueTask CheckAsync(CancellationToken cancellationToken)
    {
        if (check.Model.Shapes.Keys.FirstOrDefault(keys => keys.Kind == StoredKind.Grains) is not { } grains)
            return;
        var names = NamesOf(grains.Uses);
        var earlier = check.EarlierKeys.Where(keys => keys.Kind == StoredKind.Grains).Select(keys => NamesOf(KeyShape.Parse(keys)))
            .Reverse().ToList();
        var added = names.Except(earlier.SelectMany(list => list)).ToList();
        var gone = (earlier.MaxBy(list => list.Intersect(names).Count()) ?? []).Except(names).ToList();
        if (added.Count == 0 || gone.Count == 0)
            return;
        if (await check.Streams.VisitAllAsync(
            async partition => !await gone.ToAsyncEnumerable().SelectMany(name => partition.StreamsAsync(PrefixOf(name), cancellationToken))
                .AnyAsync(cancellationToken).ConfigureAwait(false),
            cancellationToken).ConfigureAwait(false))
            return;
        check.Refuse(grains.Name, grains.AcceptedId,
            $"A grain or its state may have been renamed, and would then start empty: {NameChange.List(gone)} is gone, and " +
            $"{NameChange.List(added)} is new. Keep the old names in [GrainType(\"…\")] and [PersistentState(\"…\")].");
    }

    private static string[] NamesOf(KeyUse[] uses) => [.. uses.Select(use => use.Form.Name).OfType<string>()];

    /// <summary>A name is the grain's type, followed by a state and its provider. Streams add the arguments of a generic type.</summary>
    private static string PrefixOf(string name)
    {
        var parts = name.Split('/');
        return (parts.Length == 1 ? "grain." : "grain-state/") + parts[0] + (parts[0].Contains('`', StringComparison.Ordinal) ? "" : "/");
    }
}
