using System.Collections.Immutable;

namespace Daybook.Benchmarks.OrderEntry;

[EventType("entry-warehouse-opened")]
internal sealed record WarehouseOpened(Site Site, long Ytd);

[EventType("entry-district-opened")]
internal sealed record DistrictOpened(Site Site, long Ytd, int NextOrder, int NextDelivery);

[EventType("entry-item-listed")]
internal sealed record ItemListed(Article Article);

[EventType("entry-stocked")]
internal sealed record Stocked(int Quantity, string Infos, string Data);

[EventType("entry-registered")]
internal sealed record Registered(Person Person, string Data, int Paid, int LastOrder);

[EventType("entry-named")]
internal sealed record Named(string First, int Number);

[EventType("entry-order-placed")]
internal sealed record OrderPlaced(int Customer, DateTimeOffset At, ImmutableArray<Line> Lines, int? Carrier = null);

[EventType("entry-order-numbered")]
internal sealed record OrderNumbered(int Number);

[EventType("entry-stock-taken")]
internal sealed record StockTaken(int Quantity, bool IsRemote);

[EventType("entry-paid")]
internal sealed record Paid(DistrictKey At, CustomerKey By, int Amount, string Note);

[EventType("entry-received")]
internal sealed record Received(int Amount);

[EventType("entry-delivered")]
internal sealed record Delivered(int Carrier, int Amount, DateTimeOffset At);
