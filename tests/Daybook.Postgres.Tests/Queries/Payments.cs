using System.Text.Json.Serialization;
using Daybook.Projections;

namespace Daybook.Postgres.Tests.Queries;

internal interface IChecked
{
    bool IsChecked { get; }
}

[JsonDerivedType(typeof(Card), "card"), JsonDerivedType(typeof(GoldCard), "gold"), JsonDerivedType(typeof(Voucher), 3)]
internal abstract record Payment(decimal Amount);

internal record Card(decimal Amount, long Number, string? Note, bool IsChecked) : Payment(Amount), IChecked;

internal sealed record GoldCard(decimal Amount, long Number, string? Note, bool IsChecked, int Points)
    : Card(Amount, Number, Note, IsChecked);

/// <summary>Its members have the names of a card's, and one has another type.</summary>
internal sealed record Voucher(decimal Amount, string Number, string? Note, bool IsChecked) : Payment(Amount);

internal sealed record OldBill(int Id, Payment? Payment);

/// <summary>An <see cref="OldBill"/> reads as one, with the defaults of the other members.</summary>
internal sealed record Bill(int Id, Payment? Payment, bool IsArchived = false, int Rank = 5, string City = "Oslo", string? Remark = null)
{
    public int Twice => 2 * Id;
}

internal abstract class BillFold<TBill> : IDocumentProjection<TBill>
    where TBill : class
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => [$"{projected.Recorded.Position.Offset.Value:D5}"];

    public TBill? Apply(string key, TBill? document, ProjectedEvent projected) => (TBill)projected.Body;
}

[Projection("bills")]
internal sealed class OldBills : BillFold<OldBill>;

[Projection("bills", Version = 2, ServePreviousVersion = true)]
internal sealed class Bills : BillFold<Bill>, IIndexedProjection<Bill>
{
    public void DeclareIndexes(DocumentIndexes<Bill> indexes)
    {
        indexes.By(o => o.Rank).ThenBy(o => o.Id);
        indexes.By(o => o.City).ThenBy(o => ((Card)o.Payment!).Number);
        indexes.By(o => ((Card)o.Payment!).Number);
    }
}
