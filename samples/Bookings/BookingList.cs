namespace Bookings;

public sealed record BookingRow(string Booking, string Customer, decimal Price, DateTimeOffset HeldAt, bool IsPaid);

/// <summary>Queries are current, so a customer finds a booking in the list as soon as its POST has returned.</summary>
[Projection("bookings")]
public sealed class BookingList : IDocumentProjection<BookingRow>, IIndexedProjection<BookingRow>
{
    public void DeclareIndexes(DocumentIndexes<BookingRow> indexes) => indexes.By(row => row.Customer).ThenBy(row => row.Booking);

    public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
        projected.Body is Held or Paid or Expired ? [projected.Recorded.Stream.Key] : [];

    public BookingRow? Apply(string key, BookingRow? document, ProjectedEvent projected) => projected.Body switch
    {
        Held held => new(key, held.Customer, held.Price, projected.Recorded.Metadata.Time, IsPaid: false),
        Paid => document! with { IsPaid = true },
        _ => null,
    };
}
