using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Core.Common;
using Daybook.Core.Log;

namespace Daybook.Core.Features;

/// <summary>Erases the plain claims of some categories from one partition. No decision reads or writes them any more.</summary>
internal sealed class ClaimRemoval : Removal
{
    public const string Kind = "plain claims";

    private readonly RemovalContext _context;
    private readonly ClaimEditor _editor;

    public ClaimRemoval(RemovalOrder order, RemovalContext context)
    {
        var categories = JsonSerializer.Deserialize(order.Content, ClaimRemovalJson.Default.StringArray)!;
        var reserved = context.Host.Services.Models.Now.Codec.Reserved;
        _context = context;
        _editor = new ClaimEditor(IsPlain);
        context.Host.Services.Models.Tenants.HideAlso(IsPlain); // a truncation would write their snapshots

        bool IsPlain(string stream)
        {
            foreach (var category in categories)
            {
                if (stream.StartsWith(category, StringComparison.Ordinal) && stream.AsSpan(category.Length) is ['/', ..])
                    return ClaimNames.MarkOf(new StreamId(stream), category, reserved) is null;
            }
            return false;
        }
    }

    public override RemovalScope Scope { get; } = new(RemovalKind.Redaction, [], Tenant: null);

    /// <summary>The layout is in docs/internals/journal-format.md.</summary>
    public static RemovalOrder OrderOf(string[] categories) =>
        new("plain-claims", Kind, JsonSerializer.Serialize(categories, ClaimRemovalJson.Default.StringArray));

    public override ValueTask BeginAsync(CancellationToken cancellationToken) => _context.Owner.Feed.Head.Value == 0
        ? default
        : RecoveryPointRenewal.RunAsync(_context.Host, _context.Owner, cancellationToken);

    public override bool TryEdit(in JournalRecord record, RecordEncoder edited) => _editor.TryEdit(record, edited);

    public override HeadEdit EditHead(ReadOnlySpan<byte> stream) => _editor.Has(stream) ? HeadEdit.Drop : HeadEdit.Keep;

    public override string EditError(StreamId stream, long version, string error) => error;
}

[JsonSerializable(typeof(string[]))]
internal sealed partial class ClaimRemovalJson : JsonSerializerContext;
