using Daybook;
using Daybook.Core.Tests.Mistakes;
using Daybook.Core.Tests.Shapes;
using Daybook.Core.Tests.Upgrading;

[assembly: TrustedKey(typeof(object)), TrustedKey(typeof(Uri)), TrustedKey(typeof(Seat)), TrustedKey(typeof(Sku))]
[assembly: TrustedKey(typeof(Seats.Dashed)), TrustedKey(typeof(Seats.Compact)), TrustedKey(typeof(Seats.Night))]
[assembly: TrustedKey(typeof(Seats.ShortNight)), TrustedKey(typeof(Seats.ZoneFirst<>)), TrustedKey(typeof(Seats.ZoneLast))]
[assembly: TrustedKey(typeof(MarkAndKeyTests.Code))]
