using System.Text.Json;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Refuses a release whose commands or events compute other keys than before from the same values. It writes nothing.</summary>
/// <param name="model">The release.</param>
/// <param name="result">Gets the findings.</param>
internal sealed class GetterCheck(ModelShapes model, KeyCheck result)
{
    /// <param name="recorded">The book's keys, oldest first.</param>
    /// <param name="cancellationToken">Stops reading.</param>
    public async ValueTask RunAsync(IReadOnlyList<RecordedShape> recorded, CancellationToken cancellationToken)
    {
        var byName = recorded.Where(each => each.Kind == StoredKind.Keys).ToLookup(each => each.Name);
        foreach (var keys in model.Keys.Where(each => each.Getters.Length > 0))
        {
            var history = byName[NameOf(keys)].ToList();
            history = history[Math.Max(0, history.FindLastIndex(each => each.Supersedes == Supersession.Unused))..];
            await CheckAsync(keys, history, cancellationToken).ConfigureAwait(false);
        }
    }

    private static string NameOf(KeyShape keys) => $"{keys.Name} (getters)";

    /// <summary>It leaves out the samples, which may depend on the clock.</summary>
    private static string IdOf(IEnumerable<KeyUse> getters) =>
        TypeShape.IdOf(string.Concat(getters.Select(use => $"{use.Site} {use.Form.Name};")));

    /// <summary>Samples make a refactoring, or the change from a Debug to a Release build, harmless.</summary>
    private static bool AreSame(KeyForm stored, KeyForm code) => stored.Kind == code.Kind
        && (stored.Name == code.Name || (stored.Samples is { } before && code.Samples is { } now
            && before.Keys.Intersect(now.Keys).ToList() is [_, ..] shared && shared.TrueForAll(key => before[key] == now[key])));

    /// <summary>A site that is gone may have been renamed to a new one.</summary>
    private static string? ChangeOf(KeyUse[] stored, KeyUse[] code)
    {
        var gone = Array.FindAll(stored, old => !Array.Exists(code, now => now.Site == old.Site));
        var added = Array.FindAll(code, now => !Array.Exists(stored, old => old.Site == now.Site));
        var unmatched = Array.FindAll(gone, old => !Array.Exists(added, now => AreSame(old.Form, now.Form)));
        foreach (var now in code)
        {
            var before = added.Contains(now) ? unmatched : Array.FindAll(stored, old => old.Site == now.Site);
            var accepted = added.Contains(now) ? stored : before;
            if (before.Length > 0 && !Array.Exists(accepted, old => AreSame(old.Form, now.Form)))
                return $"'{now.Site}' computes its key differently{ExampleOf(before[0].Form, now.Form)}.";
        }
        return null;
    }

    private static string ExampleOf(KeyForm stored, KeyForm code) => (
        from before in stored.Samples ?? []
        let now = code.Samples?.GetValueOrDefault(before.Key)
        where now is not null && now != before.Value
        select $": \"{before.Value}\" has become \"{now}\"").FirstOrDefault("");

    private async ValueTask CheckAsync(KeyShape keys, List<RecordedShape> history, CancellationToken cancellationToken)
    {
        var id = IdOf(keys.Getters);
        var start = Math.Max(0, history.FindLastIndex(each => each.Supersedes is not null));
        var own = history.FindLastIndex(each => IdOf(KeyShape.Parse(each)) == id);
        if (own >= start)
            return;
        var change = history[start..].Select(each => ChangeOf(KeyShape.Parse(each), keys.Getters)).LastOrDefault(each => each is not null);
        if (own >= 0)
        {
            if (change is not null)
                result.NoteRollback(keys, change, NameOf(keys), TypeShape.IdOf(id + history[start].Id));
            return;
        }
        var text = JsonSerializer.Serialize(keys.Getters, KeyFormJson.Default.KeyUseArray);
        var record = new RecordedShape(StoredKind.Keys, NameOf(keys), TypeShape.IdOf(text), text);
        if (change is null)
            result.Additions.Add(record);
        else if (model.Known.IsAccepted(record.Name, id) || result.HasAccepted(keys))
            result.Additions.Add(record with { Supersedes = Supersession.Accepted });
        else if (await result.IsUnusedAsync(keys, cancellationToken).ConfigureAwait(false))
            result.Additions.Add(record with { Supersedes = Supersession.Unused });
        else if (!result.Refusals.Exists(each => each.Name == keys.Name))
            result.Refusals.Add((keys.Name, $"{keys.Describe(change)} Restore the old code. {KeyShape.AcceptanceOf(record.Name, id)}"));
    }
}
