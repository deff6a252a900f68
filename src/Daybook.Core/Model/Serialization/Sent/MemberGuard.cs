using System.Runtime.CompilerServices;
using Daybook.Coordination;

namespace Daybook.Core.Model;

/// <summary>
/// Keeps a process from deciding a command without a value that a newer release has given it. A member that only older releases have was
/// removed on purpose, and is dropped. Safe for many threads.
/// </summary>
/// <param name="readShapes">Reads what the book has recorded by now.</param>
internal sealed class MemberGuard(Func<CancellationToken, ValueTask<IReadOnlyList<RecordedShape>>> readShapes)
{
    private const int MostIntroduced = 1024;

    // Only the code and the text of an error reach another process.
    private const string RefusalText = "would drop the value of";
    private const string UnrecordedText = "No release that opened the book has this member.";

    private readonly Lock _lock = new();
    private readonly ConditionalWeakTable<TypeShape, SentHistory> _histories = [];
    private volatile RecordedShape[] _introduced = [];

    /// <summary>Where other nodes reach this one; null if they do not.</summary>
    public string? Address { get; init; }

    /// <summary>Whether an error lasts until the older node is replaced. Retrying it at once would only hold up other commands.</summary>
    public static bool IsRefusal(DaybookException error) => Says(error, RefusalText);

    /// <summary>Whether a refusal may end once the receiver knows the sender's shapes.</summary>
    public static bool NeedsIntroduction(DaybookException error) => Says(error, UnrecordedText);

    /// <summary>Reads what the book has recorded by now.</summary>
    public ValueTask<IReadOnlyList<RecordedShape>> ReadShapesAsync(CancellationToken cancellationToken) => readShapes(cancellationToken);

    /// <summary>Learns the shapes of a client, which cannot record them.</summary>
    public void Introduce(IEnumerable<RecordedShape> shapes)
    {
        lock (_lock)
            _introduced = [.. _introduced.Union(shapes).TakeLast(MostIntroduced)];
    }

    /// <param name="body">What was read.</param>
    /// <param name="isForwarded">Whether Daybook wrote it in another process. JSON from the application may have any member.</param>
    /// <param name="cancellationToken">Stops waiting for the shapes.</param>
    /// <exception cref="DaybookException"><see cref="ErrorCode.Unavailable"/>: the value of a newer member would be lost.
    /// <see cref="ErrorCode.InvalidArgument"/>: that of a renamed one would.</exception>
    public async ValueTask RequireKeptAsync(ForeignBody body, bool isForwarded, CancellationToken cancellationToken)
    {
        var history = HistoryOf(body.Type, await readShapes(cancellationToken).ConfigureAwait(false));
        var unread = UnreadMembers.In(body.Value, body.Type.Shape, writer: null);
        var isExplained = unread.ConvertAll(member => member.Value != UnreadValue.Unknown);
        var writers = history.Shapes.Where(shape => body.Stamp is null || shape.Id == body.Stamp).ToList();
        foreach (var writer in writers)
        {
            foreach (var (index, member) in UnreadMembers.In(body.Value, body.Type.Shape, writer.Shape).Index())
            {
                isExplained[index] |= member.Value != UnreadValue.Unknown;
                var isOwnEnumValue = body.Stamp is null && unread[index] is { Name: null, Value: UnreadValue.Redundant };
                if (member.Value == UnreadValue.Significant && !isOwnEnumValue)
                    RequireRemoved(body, member, writer, isForwarded);
            }
        }
        var expectsShape = body.Stamp is null
            ? isForwarded
            : writers.Count == 0 && !body.Known.IsAccepted(body.Type.Name, body.Stamp);
        var unexplained = unread.Where((member, index) => !isExplained[index] && (member.Name is not null || body.Stamp is not null));
        if (expectsShape && unexplained.Select(member => member.Path).FirstOrDefault() is { } path)
            throw Refusal(body, path, UnrecordedText, body.Stamp);
    }

    private static bool Says(DaybookException error, string text) =>
        error.Code == ErrorCode.Unavailable && error.Message.Contains(text, StringComparison.Ordinal);

    private void RequireRemoved(ForeignBody body, UnreadMember member, SentShape writer, bool isForwarded)
    {
        if (body.Known.IsAccepted(body.Type.Name, writer.Id))
            return;
        if (writer.IsNewer)
            throw Refusal(body, member.Path, "A newer release has added this member.", writer.Id);
        var changes = isForwarded ? body.Known.ChangesSince(writer.Id, body.Type)?.All : null;
        if (changes?.FirstOrDefault(IsRename) is { } rename)
            throw new DaybookException(ErrorCode.InvalidArgument, body.Type.Explain([rename]));

        bool IsRename(ShapeChange change) => change is { Effect: ShapeEffect.Member, Sign: ShapeSign.Has } && change.Name == member.Name;
    }

    private SentHistory HistoryOf(TypeShape type, IReadOnlyList<RecordedShape> recorded)
    {
        var introduced = _introduced;
        if (_histories.TryGetValue(type, out var history) && history.Recorded == recorded && history.Introduced == introduced)
            return history;
        history = new SentHistory(type, recorded, introduced);
        _histories.AddOrUpdate(type, history);
        return history;
    }

    private DaybookException Refusal(ForeignBody body, string path, string cause, string? shape)
    {
        var node = Address is null ? RunningProcess.Here.Name : $"{RunningProcess.Here.Name} at {Address}";
        var acceptance = shape is null
            ? ""
            : $" If it was removed on purpose, call AcceptShape(\"{body.Type.Name}\", \"{shape}\") on the builder.";
        return new(ErrorCode.Unavailable,
            $"The older node '{node}' {RefusalText} '{path}' in '{body.Type.Name}', so it did not run the handler. {cause} " +
            $"Try again when that node runs a release that has the member.{acceptance}");
    }
}
