using System.Text.Json.Serialization;

namespace Daybook.Native;

[BookModel]
[JsonSerializable(typeof(NameItem))]
[JsonSerializable(typeof(Stock))]
[JsonSerializable(typeof(PlaceOrder))]
[JsonSerializable(typeof(Remind))]
[JsonSerializable(typeof(OpenSampleBox))]
[JsonSerializable(typeof(Prices))]
[JsonSerializable(typeof(ItemNamed))]
[JsonSerializable(typeof(Stocked))]
[JsonSerializable(typeof(Ordered))]
[JsonSerializable(typeof(Reminded))]
[JsonSerializable(typeof(Item))]
[JsonSerializable(typeof(Order))]
[JsonSerializable(typeof(Customer))]
[JsonSerializable(typeof(Sales))]
[JsonSerializable(typeof(decimal))]
[JsonSerializable(typeof(string))]
[JsonSerializable(typeof(Pick))]
[JsonSerializable(typeof(BasketContent))]
[JsonSerializable(typeof(BasketOpened))]
[JsonSerializable(typeof(Picked))]
[JsonSerializable(typeof(Basket))]
public sealed partial class ShopModel : JsonSerializerContext;
