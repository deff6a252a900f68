using System.Text.Json.Nodes;
using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Upgrade;

/// <summary>
/// Has an application acknowledge its <see cref="RuleChange"/>s once, when it first opens a book of an earlier release. The record is
/// described in docs/internals/journal-format.md.
/// </summary>
/// <param name="storage">The book.</param>
/// <param name="model">The application's model.</param>
/// <param name="consumers">The classes of its projections and reactions.</param>
internal sealed partial class RuleReport(StoredBook storage, BookModel model, IEnumerable<Type> consumers)
{
    private const string KeptMember = "keptOrders";

    private static readonly FeatureRecord s_record = new("rules");

    private readonly OrderRule[] _projections =
        [.. consumers.Where(type => !CodeOrigin.IsDaybook(type.Assembly)).Select(OrderRule.Of).OfType<OrderRule>()];

    private RuleChange[] _changes = [];
    private bool _isDue;

    /// <summary>With one partition, all orders are the same.</summary>
    public required bool HasSeveralPartitions { get; init; }

    /// <summary>Whether the process takes plugins. Until it has one, its model may lack the types that are affected.</summary>
    public required bool TakesPlugins { get; init; }

    /// <summary>The entries for <see cref="KeptOrders"/>, once <see cref="CheckAsync"/> has run.</summary>
    public string[]? Kept { get; private set; }

    private IEnumerable<Type> Types => model.Aggregates.Select(aggregate => aggregate.StateType)
        .Concat(model.Commands.Select(command => command.Method?.DeclaringType ?? command.CommandType))
        .Concat(_projections.Select(rule => rule.Class)).Where(type => !CodeOrigin.IsDaybook(type.Assembly));

    /// <summary>Writes nothing.</summary>
    /// <param name="hasShapes">Whether the book had recorded shapes before this call. This release writes its record before them.</param>
    /// <param name="cancellationToken">Stops waiting.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: a change is not acknowledged.</exception>
    public async ValueTask CheckAsync(bool hasShapes, CancellationToken cancellationToken)
    {
        EditionMark.RequireKnown(Types);
        if (await s_record.ReadAsync(storage, cancellationToken).ConfigureAwait(false) is { } recorded)
        {
            Kept = recorded[KeptMember]?.AsArray().GetValues<string>().ToArray();
            return;
        }
        var isUpgraded = !storage.IsNew && (storage.FoundLevel < BookLevels.V07 || hasShapes);
        _isDue = isUpgraded && TakesPlugins ? Types.Any(type => type.IsCollectible) : Types.Any() || model.Shapes.Types.Count > 0;
        if (!isUpgraded)
            return;
        var ordered = HasSeveralPartitions ? _projections : [];
        Kept = [.. ordered.Select(rule => KeptOrders.EntryOf(ProjectionId.Of(rule.Class)))];
        _changes = [.. RuleChange.OfStates(model), .. RuleChange.OfHandlers(model), .. RuleChange.OfProjections(ordered)];
        if (_changes.Where(change => EditionMark.Of(change.Type) is null).ToArray() is [_, ..] open)
            throw Refusal(open);
    }

    /// <summary>Call it before the shapes are recorded.</summary>
    public async ValueTask RecordAsync(StoredBook book, ILogger logger, CancellationToken cancellationToken)
    {
        if (!_isDue)
            return;
        if (_changes.Length > 0)
            LogAcknowledged(logger, ListOf(_changes));
        await s_record.ChangeAsync(book, found => found ?? NewRecord(), cancellationToken).ConfigureAwait(false);
    }

    private static string ListOf(RuleChange[] changes) => string.Concat(changes.Select(change => $"{Environment.NewLine}- {change.Text}"));

    private static DaybookException Refusal(RuleChange[] open)
    {
        var projects = string.Join(", ", open.Select(change => change.Type.Assembly.GetName().Name).Distinct());
        var plugins = open.Any(change => change.Type.IsCollectible)
            ? " A cluster runs the plugins that its book has recorded, so replace those with 'daybook plugins record replace'."
            : "";
        return new(ErrorCode.InvalidArgument,
            $"An earlier release of Daybook wrote this book, and these types now behave differently:{ListOf(open)}{Environment.NewLine}" +
            $"Check each of them. Then add {EditionMark.Setting} to a PropertyGroup in the project file of {projects}, and start again. " +
            $"After that start you can remove the setting.{plugins}");
    }

    private JsonObject NewRecord()
    {
        var record = new JsonObject { ["edition"] = 1 };
        if (Kept is not null)
            record[KeptMember] = new JsonArray([.. Kept.Select(entry => (JsonNode)entry)]);
        return record;
    }

    [LoggerMessage(1205, LogLevel.Information, "The book now follows the rules of edition 1. If the application did not set that edition " +
        "before, these types behave differently:{Changes}")]
    private static partial void LogAcknowledged(ILogger logger, string changes);
}
