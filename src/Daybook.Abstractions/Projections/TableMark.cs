using System.Globalization;

namespace Daybook.Projections;

/// <summary>
/// A fact about the rows that the events table has of one partition. Marks are stored with the rows, in the same transactions, and show
/// which rows may differ from the journal. All three parts are the key.
/// </summary>
internal readonly record struct TableMark(string Kind, string Name, string Value)
{
    /// <summary>The rows of a link of the chain (the name) match the rewritten ledger with this id (the value).</summary>
    public const string OfLedger = "ledger";

    /// <summary>The events at an offset (the name) are stored in an earlier link (the value).</summary>
    public const string OfLateCommit = "late";

    /// <summary>Some rows of an event type (the name) were written without exactly these personal members (the value).</summary>
    public const string OfType = "type";

    /// <summary>The value counts revisions, so that the next one fails if the database has lost the previous one.</summary>
    public const string OfRevision = "revision";

    public long NameAsNumber => long.Parse(Name, CultureInfo.InvariantCulture);

    public long ValueAsNumber => long.Parse(Value, CultureInfo.InvariantCulture);

    public static TableMark Of(string kind, long name, long value) =>
        new(kind, name.ToString(CultureInfo.InvariantCulture), value.ToString(CultureInfo.InvariantCulture));

    /// <summary>The marks that must be stored with rows.</summary>
    public static HashSet<TableMark> Of(IEnumerable<EventRow> rows)
    {
        var marks = new HashSet<TableMark>();
        foreach (var row in rows)
        {
            marks.Add(new(OfType, row.Type, row.Omitted));
            if (row.PreparedIn is { } ledger)
                marks.Add(Of(OfLateCommit, row.Position.Offset.Value, ledger.Value));
        }
        return marks;
    }
}
