using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Reactions;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>
/// Compares what a release declares with the book: upcasts, tags, data subjects, unique properties, and the names of timers, steps,
/// reactions and grains. The record of <see cref="DeclaredNames"/> shows what has changed, and only then do the stored data decide.
/// </summary>
/// <param name="storage">The book.</param>
/// <param name="model">The release. It must have read the book's shapes.</param>
/// <param name="streams">The book's streams.</param>
internal sealed partial class NameCheck(StoredBook storage, BookModel model, StoredStreams streams)
{
    private readonly HashSet<string> _declared = new(StringComparer.Ordinal);
    private readonly Dictionary<string, string[]> _groups = new(StringComparer.Ordinal);
    private readonly List<string> _refusals = [];
    private readonly List<string> _warnings = [];
    private HashSet<string> _admitted = [];
    private List<UniqueRule> _unprotected = [];
    private bool? _isRunning;

    public StoredBook Storage => storage;

    public BookModel Model => model;

    public StoredStreams Streams => streams;

    /// <summary>The keys that the book had recorded before this release, oldest first.</summary>
    public required IReadOnlyList<RecordedShape> EarlierKeys { get; init; }

    /// <summary>The same for shapes.</summary>
    public required IReadOnlyList<RecordedShape> EarlierShapes { get; init; }

    /// <summary>The consumers of the release.</summary>
    public required DeclaredConsumers Consumers { get; init; }

    /// <summary>Whether more handlers and consumers may come with plugins that are not loaded yet.</summary>
    public bool MayBePartial { get; init; }

    /// <summary>When the admission began.</summary>
    public required DateTimeOffset Now { get; init; }

    /// <summary>What the release must not do, because it has returned to earlier names.</summary>
    public NameHolds Holds { get; } = new();

    public DeclaredNames Recorded { get; private set; } = null!;

    /// <summary>Compares, and writes nothing.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the release is refused.</exception>
    public async ValueTask RequireAsync(CancellationToken cancellationToken)
    {
        Recorded = await DeclaredNames.ReadAsync(storage, cancellationToken).ConfigureAwait(false);
        _admitted = [.. Recorded.Admitted];
        _refusals.AddRange(new HiddenEvents(model.Codec.Registered, model.Shapes.Known).From(Consumers.Classes));
        await new NewMarks(this).CheckAsync(cancellationToken).ConfigureAwait(false);
        MarkedMembers.Declare(this);
        if (TypeReflection.IsSupported && model.Shapes.HasTimers)
            await RenamedTimers.CheckAsync(this, cancellationToken).ConfigureAwait(false);
        await new RenamedReactions(this).CheckAsync(cancellationToken).ConfigureAwait(false);
        if (TypeReflection.IsSupported)
            await new RenamedSteps(this).CheckAsync(cancellationToken).ConfigureAwait(false);
        await new RenamedGrains(this).CheckAsync(cancellationToken).ConfigureAwait(false);
        if (_refusals.Count > 0)
            throw new DaybookException(ErrorCode.InvalidArgument, string.Join(' ', _refusals));
        _unprotected = await UniqueProtection.FindUnprotectedAsync(this, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Records what <see cref="RequireAsync"/> has accepted. A release that declares nothing new writes nothing.</summary>
    public async ValueTask RecordAsync(ILogger logger, CancellationToken cancellationToken)
    {
        if (!_admitted.IsSupersetOf(_declared) || _groups.Any(group => !group.Value.SequenceEqual(Recorded.NamesIn(group.Key))))
            await DeclaredNames.WriteAsync(storage, _declared, _groups, cancellationToken).ConfigureAwait(false);
        foreach (var rule in UniqueProperties.RulesIn(model))
            rule.IsBackfilling = _unprotected.Contains(rule);
        Holds.ApplyTo(model);
        _warnings.ForEach(warning => LogRollback(logger, warning));
    }

    public bool WasAdmitted(string id) => _admitted.Contains(id);

    /// <summary>Notes a declaration of this release.</summary>
    /// <returns>Whether it is new to the book.</returns>
    public bool Declare(string id)
    {
        _declared.Add(id);
        return !WasAdmitted(id);
    }

    /// <summary>Notes the names that this release has in a group.</summary>
    public void Replace(string group, IEnumerable<string> names) => _groups[group] = [.. names.Distinct().Order(StringComparer.Ordinal)];

    /// <summary>Notes the constant names of a group, and compares them with those of the last release.</summary>
    /// <param name="group">The group.</param>
    /// <param name="found">The names.</param>
    /// <param name="mayHave">Whether the release may still use a name in a way that its code does not show.</param>
    public NameChange Compare(string group, IEnumerable<string> found, Func<string, bool> mayHave)
    {
        var earlier = Recorded.NamesIn(group);
        Replace(group, found.Concat(earlier.Where(mayHave)));
        var names = _groups[group];
        var id = DeclaredNames.IdOf(names.Prepend(group));
        return new(id, [.. earlier.Except(names)], [.. names.Except(earlier)], IsRollback: !Declare(id));
    }

    public bool IsAccepted(string name, string id) => model.Shapes.Known.IsAccepted(name, id);

    /// <summary>Refuses the release, unless it accepts the change.</summary>
    public void Refuse(string name, string id, string finding)
    {
        if (!IsAccepted(name, id))
            _refusals.Add(WithAcceptance(name, id, finding));
    }

    /// <summary>Reports a finding of a rollback, which starts all the same.</summary>
    /// <returns>The error for what it affects; null if the release accepts the change.</returns>
    public string? Hold(string name, string id, string finding)
    {
        if (IsAccepted(name, id))
            return null;
        _warnings.Add(WithAcceptance(name, id, finding));
        return _warnings[^1];
    }

    /// <summary>Whether the previous release may still be writing, as in a rolling deploy or when a plugin is replaced.</summary>
    public async ValueTask<bool> IsRunningAsync(CancellationToken cancellationToken) =>
        _isRunning ??= await IsRunningAsync(storage, cancellationToken).ConfigureAwait(false);

    /// <summary>Whether any partition of a book has an owner.</summary>
    public static ValueTask<bool> IsRunningAsync(StoredBook book, CancellationToken cancellationToken) =>
        book.ReadJournalsAsync(cancellationToken).AnyAsync(
            async (journal, token) => await book.HolderOfAsync(journal.Partition, token).ConfigureAwait(false) is not null,
            cancellationToken);

    private static string WithAcceptance(string name, string id, string finding) =>
        $"{finding} If this is intended, call AcceptShape(\"{name}\", \"{id}\") on the builder.";

    [LoggerMessage(1219, LogLevel.Warning, "This release has returned to earlier names, and holds back what that affects: {Finding}")]
    private static partial void LogRollback(ILogger logger, string finding);
}

/// <summary>How the names of a group differ from those of the last release.</summary>
/// <param name="Id">Identifies the present names, for <c>AcceptShape</c>.</param>
/// <param name="Gone">The names that it has dropped.</param>
/// <param name="Added">The names that it has added.</param>
/// <param name="IsRollback">Whether the book has admitted exactly these names before.</param>
internal sealed record NameChange(string Id, string[] Gone, string[] Added, bool IsRollback)
{
    public static string List(IEnumerable<string> names) => string.Join(", ", names.Select(name => $"'{name}'"));
}

/// <summary>The projections, reactions and outlets of a release.</summary>
/// <param name="Classes">Their names and classes.</param>
/// <param name="Reactions">Those whose progress the book keeps, and where each starts.</param>
internal sealed record DeclaredConsumers(
    IReadOnlyList<(string Name, Type Class)> Classes, IReadOnlyDictionary<string, ReactionStart> Reactions)
{
    /// <summary>Whether a reaction that the release lacks is not just waiting for its plugin.</summary>
    public Func<string, bool> IsGivenUp { get; init; } = static _ => true;

    /// <summary>The reactions that belong to the host of plugins itself; empty in a book without plugins.</summary>
    public IReadOnlyCollection<string> OfHost { get; init; } = [];

    /// <summary>These consumers of plugins, together with those of their host.</summary>
    public DeclaredConsumers With(DeclaredConsumers host) => this with
    {
        Classes = [.. host.Classes, .. Classes],
        Reactions = host.Reactions.Concat(Reactions).DistinctBy(each => each.Key).ToDictionary(),
        OfHost = [.. host.Reactions.Keys],
    };
}
