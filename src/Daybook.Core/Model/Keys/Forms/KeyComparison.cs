namespace Daybook.Core.Model;

/// <summary>Finds a change that can give a stored key another text.</summary>
/// <param name="isLatest">Whether the stored forms are the last that were recorded. Members can be renamed one release at a time.</param>
internal sealed class KeyComparison(bool isLatest)
{
    /// <summary>A form may be added or removed, but not replaced: neither at one site, nor among all sites, which may have been renamed.
    /// </summary>
    /// <returns>A sentence that describes the change; null if there is none.</returns>
    public string? ChangeOf(KeyUse[] stored, KeyUse[] code)
    {
        return Within(use => use.Site) ?? Within(use => use.Form.Kind == KeyForm.Constant ? KeyForm.Constant : "")
            ?? (isLatest ? AtRenamedSites(stored, code) : null);

        string? Within(Func<KeyUse, string> scope)
        {
            var before = stored.ToLookup(scope);
            return code.GroupBy(scope).Select(now => Replacement([.. before[now.Key]], [.. now]))
                .FirstOrDefault(found => found is not null);
        }
    }

    /// <summary>A site that is gone may have been renamed to one with a new form, while other sites keep the old form.</summary>
    private string? AtRenamedSites(KeyUse[] stored, KeyUse[] code)
    {
        var unknown = OnlyIn(code, stored).Where(now => Array.TrueForAll(stored, old => Difference(old.Form, now.Form) is not null));
        var gone = OnlyIn(stored, code).Where(old => OnlyIn(code, stored).All(now => Difference(old.Form, now.Form) is not null));
        return Replacement([.. gone], [.. unknown]);

        static IEnumerable<KeyUse> OnlyIn(KeyUse[] uses, KeyUse[] others) =>
            uses.Where(use => use.Form.Kind != KeyForm.Constant && !Array.Exists(others, other => other.Site == use.Site));
    }

    private string? Replacement(List<KeyUse> stored, List<KeyUse> code)
    {
        var lost = stored.Find(old => code.TrueForAll(now => Difference(old.Form, now.Form) is not null));
        var gained = code.Find(now => stored.TrueForAll(old => Difference(old.Form, now.Form) is not null));
        return lost is null || gained is null ? null : $"In '{gained.Site}', {Difference(lost.Form, gained.Form)}.";
    }

    private string? Difference(KeyForm stored, KeyForm code)
    {
        var replaced = $"{stored} has become {code}";
        if (IsOpaque(stored) || IsOpaque(code) || stored.Kind == KeyForm.Constant)
            return stored.Name == code.Name ? null : replaced;
        if (stored.Kind != code.Kind && !IsWidened(stored.Kind, code.Kind))
            return replaced;
        if (stored.Values is not null && code.Values is not null)
            return EnumDifference(stored.Values, code.Values, stored.Kind == KeyForm.Flags);
        if (stored.Parts is not null && code.Parts is not null)
        {
            return stored.Parts.Length != code.Parts.Length || MayBeReordered(stored.Parts, code.Parts) ? replaced
                : stored.Parts.Zip(code.Parts, Difference).FirstOrDefault(found => found is not null);
        }
        var hasOtherMembers = stored.Kind == KeyForm.Custom && !stored.Samples!.Keys.Any(code.Samples!.ContainsKey);
        return hasOtherMembers ? $"{code} has other members than before" : SampleDifference(stored, code);
    }

    private static bool IsOpaque(KeyForm form) => form is { Kind: KeyForm.Custom, Samples: null or { Count: 0 } };

    /// <summary>A Guid is not widened to a string: a client may send it in upper case, which only the Guid normalizes.</summary>
    private static bool IsWidened(string stored, string code) =>
        (stored, code) is (KeyForm.Integer, KeyForm.Text or nameof(Decimal)) or (nameof(Char), KeyForm.Text);

    /// <summary>Two members of one kind that are renamed together cannot be told from two that were also swapped.</summary>
    private bool MayBeReordered(KeyForm[] stored, KeyForm[] code)
    {
        var renamed = stored.Where((part, i) => part.Member is not null && code[i].Member is not null && !IsNamesake(part, code[i]))
            .ToList();
        return renamed.Exists(part => Array.Exists(code, other => IsNamesake(part, other)))
            || (isLatest && renamed.CountBy(part => part.Kind).Any(kind => kind.Value > 1));
    }

    private static bool IsNamesake(KeyForm one, KeyForm other) =>
        string.Equals(one.Member, other.Member, StringComparison.OrdinalIgnoreCase);

    private static string? EnumDifference(SortedDictionary<string, long> stored, SortedDictionary<string, long> code, bool isFlags)
    {
        var added = code.Keys.Except(stored.Keys).ToList();
        if (added.Count > 0 && stored.Keys.Except(code.Keys).FirstOrDefault(name => code.ContainsValue(stored[name])) is { } removed)
            return $"the enum member {removed} is gone, and {added[0]} is new";
        if (!isFlags)
            return null;

        // A combination is written as its names in the order of their numbers, unless it has a name of its own.
        var changed = code.Except(stored).Where(each => stored.ContainsKey(each.Key) || IsCombination(each.Value, stored))
            .Concat(stored.Except(code).Where(each => IsCombination(each.Value, code)));
        return changed.Select(each => $"the enum member {each.Key} changes the text of combined flags").FirstOrDefault();
    }

    private static bool IsCombination(long value, SortedDictionary<string, long> flags) =>
        flags.Values.Aggregate(value, (rest, flag) => rest & ~flag) == 0;

    private static string? SampleDifference(KeyForm stored, KeyForm code)
    {
        foreach (var value in (stored.Samples ?? code.Samples ?? []).Keys)
        {
            if (TextOf(stored, value) is { } before && TextOf(code, value) is { } now && before != now)
                return $"the key \"{before}\" has become \"{now}\"";
        }
        return null;

        static string? TextOf(KeyForm form, string value) => form.Samples is null ? value : form.Samples.GetValueOrDefault(value);
    }
}
