namespace Daybook.Core.Features;

/// <summary>The kinds of places that a dry run reports; the numbers cross the network.</summary>
internal enum Place : byte
{
    Event = 1,
    PersonalData = 2,
    Metadata = 3,
    Name = 4,
    Timer = 5,
    State = 6,
    Result = 7,
    Rejection = 8,
    Command = 9,
    Letter = 10,
    Unreadable = 11,

    /// <summary>An <see cref="IDataPlace"/>, whose own words are in <see cref="Finding.Where"/>.</summary>
    Feature = 12,
}

/// <summary>What a redaction does with a place; the numbers cross the network.</summary>
internal enum Treatment : byte
{
    Remains = 0,
    Changes = 1,

    /// <summary>It changes only if the operator asks. It needs <see cref="RedactionPlan.CertainOnly"/>, so 0.4.0 never gets it.</summary>
    Doubtful = 2,
}

/// <summary>The places of one kind in one stream or command, or in all that are not listed.</summary>
/// <param name="Place">Their kind.</param>
/// <param name="Treatment">What the redaction does with them.</param>
/// <param name="Where">The stream or the command id; empty for places that are only counted.</param>
internal sealed record Finding(Place Place, Treatment Treatment, string Where)
{
    private const int MostVersions = 100;

    public bool IsChanged => Treatment == Treatment.Changes;

    /// <summary>The first versions in the stream.</summary>
    public SortedSet<long> Versions { get; } = [];

    /// <summary>How many places there are beyond <see cref="Versions"/>.</summary>
    public long More { get; set; }

    /// <param name="version">0 for a place without one.</param>
    public void Add(long version)
    {
        if (version > 0 && (Versions.Count < MostVersions || Versions.Contains(version)))
            Versions.Add(version);
        else
            More++;
    }
}

/// <summary>Collects what a dry run finds, in a bounded size.</summary>
internal sealed class Findings
{
    private const int MostOfKind = 50;

    private readonly Dictionary<(Place Place, Treatment Treatment), Dictionary<string, Finding>> _kinds = [];

    public IEnumerable<Finding> All => _kinds.Values.SelectMany(kind => kind.Values)
        .OrderBy(each => (each.Place, each.Where.Length == 0)).ThenBy(each => each.Where, StringComparer.Ordinal);

    public void Changes(Place place, string where = "", long version = 0) => Add(place, Treatment.Changes, where, [version], 0);

    public void Remains(Place place, string where = "", long version = 0) => Add(place, Treatment.Remains, where, [version], 0);

    public void Doubts(Place place, string where, long version = 0) => Add(place, Treatment.Doubtful, where, [version], 0);

    public void Add(IEnumerable<Finding> others)
    {
        foreach (var other in others)
            Add(other.Place, other.Treatment, other.Where, other.Versions, other.More);
    }

    private void Add(Place place, Treatment treatment, string where, IEnumerable<long> versions, long more)
    {
        var kind = _kinds.GetValueOrDefault((place, treatment)) ?? (_kinds[(place, treatment)] = new(StringComparer.Ordinal));
        where = kind.Count < MostOfKind || kind.ContainsKey(where) ? where : "";
        var finding = kind.GetValueOrDefault(where) ?? (kind[where] = new Finding(place, treatment, where));
        finding.More += more;
        foreach (var version in versions)
            finding.Add(where.Length == 0 ? 0 : version);
    }
}
