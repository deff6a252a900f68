using System.Diagnostics.CodeAnalysis;
using Daybook.Projections;
using Daybook.Scheduling;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Gives each code of a projection its own version. The first code that runs under a declared version takes that number, and so adopts
/// what an earlier release has built. Later code gets a computed one. See docs/design/rebuilds.md.
/// </summary>
internal sealed partial class CodeVersions : IVersionChoice
{
    private readonly ICodedSink _sink;
    private readonly ReadModelPlan _plan;
    private readonly ILogger _logger;
    private readonly IReadOnlyList<CodeEntry> _found;
    private readonly Dictionary<string, Choice> _choices = [];
    private readonly AsyncLock _recording;

    private CodeVersions(ICodedSink sink, ReadModelPlan plan, ILogger logger, IReadOnlyList<CodeEntry> found)
    {
        _sink = sink;
        _plan = plan;
        _logger = logger;
        _found = found;
        _recording = new AsyncLock(plan.Scheduler);
    }

    /// <summary>Commands work while the sink is down, so the book's copy of the entries serves then.</summary>
    /// <exception cref="DaybookException">Neither can be read.</exception>
    public static async ValueTask<CodeVersions> ReadAsync(ICodedSink sink, ReadModelPlan plan, ILogger logger, CancellationToken token)
    {
        try
        {
            return new(sink, plan, logger, await sink.ReadCodesAsync(token).ConfigureAwait(false));
        }
        catch (DaybookException)
        {
            if (await plan.Site.Storage(token).ConfigureAwait(false) is not { } book)
                throw;
            return new(sink, plan, logger, await CodeCopy.ReadAsync(book, token).ConfigureAwait(false));
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2026", Justification = "A program without reflection has the declared versions.")]
    [UnconditionalSuppressMessage("AOT", "IL3050", Justification = "A program without reflection has the declared versions.")]
    public ProjectionId Choose(Type projection, bool canRebuild)
    {
        var declared = ProjectionId.Of(projection);
        var code = ProjectionCode.Of(projection, _plan.Decoder.Registered);
        var earlier = _found.Where(entry => entry.Name == declared.Name && entry.Declared == declared.Version).ToList();
        var known = code.Equal.Prepend(code.Id).SelectMany(id => earlier.Where(entry => entry.Code == id)).FirstOrDefault();
        var replaced = known is null ? earlier.LastOrDefault(entry => canRebuild || code.IsComparableTo(entry.Code)) : null;
        var version = known?.Version ?? (replaced is null || !canRebuild ? declared.Version : UnusedVersion(declared, code));
        _choices[declared.Name] = new Choice(code, new(declared.Name, declared.Version, code.Id, version), replaced, canRebuild);
        return declared with { Version = version };
    }

    public async ValueTask RequireRebuildsAsync(CancellationToken cancellationToken)
    {
        var changed = _choices.Values.Where(choice => choice.Replaced is not null).ToList();
        var lacksEvents = changed.Exists(choice => choice.CanRebuild) && await LacksEventsAsync(cancellationToken).ConfigureAwait(false);
        if (changed.Where(choice => lacksEvents || !choice.CanRebuild).Select(RefusalOf).ToList() is [_, ..] refusals)
            throw new DaybookException(ErrorCode.InvalidArgument, string.Join(Environment.NewLine, refusals));
        foreach (var (code, entry, replaced, _) in changed)
            LogChanged(_logger, entry.Name, entry.Version, code.DeclarationFor(replaced!.Code));
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: other code has taken the version meanwhile.</exception>
    public async ValueTask RecordAsync(string projection, CancellationToken cancellationToken)
    {
        if (_choices.GetValueOrDefault(projection) is not { } choice)
            return;
        using var turn = await _recording.EnterAsync(cancellationToken).ConfigureAwait(false);
        var layout = _sink.Layout; // the entries may be lost with the tables
        if (choice.RecordedIn == layout)
            return;
        var (code, own, _, canRebuild) = choice;
        var isTaken = false;
        await _sink.AddCodeAsync(
            entries =>
            {
                var others = entries.Where(entry => entry.Name == own.Name && entry.Version == own.Version
                    && (canRebuild || code.IsComparableTo(entry.Code))).ToList();
                isTaken = others.Count > 0 && !others.Exists(entry => entry.Code == code.Id || code.Equal.Contains(entry.Code));
                return isTaken || own.IsLatestIn(entries) ? null : own;
            },
            cancellationToken).ConfigureAwait(false);
        if (isTaken)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Other code has begun version {own.Version} of projection {own.Name} since this process started. Restart the process.");
        if (choice.RecordedIn is null && await _plan.Site.Storage(cancellationToken).ConfigureAwait(false) is { } book)
            await CodeCopy.AddAsync(book, own, cancellationToken).ConfigureAwait(false);
        choice.RecordedIn = layout;
    }

    private static string RefusalOf(Choice choice)
    {
        var (code, entry, replaced, canRebuild) = choice;
        var (cause, remedy) = canRebuild
            ? ("events have expired or were truncated", $", and run 'daybook projections accept {entry.Name}'")
            : ("it has tables of its own", "; the new version must start with empty tables");
        var change = code.IsComparableTo(replaced!.Code) ? "has changed" : "differs between its Debug and Release builds";
        return $"The code of projection {entry.Name} {change}, but it cannot be rebuilt by itself, because {cause}. To keep the read " +
            $"model, and apply the new code only to later events, mark '{code.Class}' with {code.DeclarationFor(replaced.Code)}. " +
            $"To rebuild it, raise the Version in its [Projection] attribute{remedy}.";
    }

    private int UnusedVersion(ProjectionId declared, ProjectionCode code) => Enumerable.Range(0, _found.Count + 1)
        .Select(tried => ComputedProjections.VersionOf(code.Id + (uint)(tried * ComputedProjections.DeclaredVersions), declared.Version))
        .First(version => !_found.Any(entry => entry.Name == declared.Name && entry.Version == version));

    /// <summary>A redaction rewrites ledgers too, so those count only with a retention policy. If this misses a loss, the new version
    /// parks at it.</summary>
    private async ValueTask<bool> LacksEventsAsync(CancellationToken token) =>
        await _plan.Site.Storage(token).ConfigureAwait(false) is { } book && await book.ReadJournalsAsync(token).AnyAsync(
            async (journal, reading) => journal.Start.Value > 0 || journal.Reader.Manifest.BeganWithoutEvents
                || (_plan.Site.HasRetention && await journal.HasExpiredAsync(reading).ConfigureAwait(false)),
            token).ConfigureAwait(false);

    [LoggerMessage(1344, LogLevel.Information, "The code of projection {Projection} has changed, so it is rebuilt as version {Version}. " +
        "If the change is harmless, mark the class with {Declaration}")]
    private static partial void LogChanged(ILogger logger, string projection, int version, string declaration);

    /// <param name="Code">The code of this process.</param>
    /// <param name="Entry">Its entry.</param>
    /// <param name="Replaced">The last entry with the same declared version; null if the code is known, or the first.</param>
    /// <param name="CanRebuild">Whether the sink can give it a new version.</param>
    private sealed record Choice(ProjectionCode Code, CodeEntry Entry, CodeEntry? Replaced, bool CanRebuild)
    {
        public long? RecordedIn { get; set; }
    }
}
