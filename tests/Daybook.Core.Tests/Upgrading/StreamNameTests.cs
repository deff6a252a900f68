using System.Numerics;
using System.Reflection;
using System.Runtime.InteropServices;
using System.Text;
using Daybook.Core.Model;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>Pins the stream of every type of key under each naming. Released books hold these names, so no line may ever change.</summary>
public sealed class StreamNameTests
{
    private static readonly DateTime s_time = new(2026, 3, 1, 10, 20, 5, DateTimeKind.Utc);

    private static readonly (object Key, string Exact, string? Preview)[] s_names =
    [
        ("ü 😀/x", "ü 😀/x", null), ('c', "c", null), (new Rune('é'), "é", null), (true, "true", null), (false, "false", null),
        (new Guid("0F8FAD5B-D9CB-469F-A165-70867728950E"), "0f8fad5b-d9cb-469f-a165-70867728950e", null),
        ((sbyte)-8, "-8", null), ((byte)8, "8", null), ((short)-16, "-16", null), ((ushort)16, "16", null), (-32, "-32", null),
        (32u, "32", null), (long.MinValue, "-9223372036854775808", null), (ulong.MaxValue, "18446744073709551615", null),
        ((nint)(-1), "-1", null), ((nuint)1, "1", null), ((Int128)(-128), "-128", null), ((UInt128)128, "128", null),
        (BigInteger.Pow(10, 30), "1000000000000000000000000000000", null),
        (1.5m, "1.5", null), (300m, "300", null), (2.50m, "2.5", "2.50"), (100.00m, "100", "100.00"), (-0.00m, "0", "0.00"),
        (0.1, "0.1", null), (1e21, "1E+21", null), (double.NaN, "NaN", null), (-0.0, "0", "-0"), (0.3f, "0.3", null), (-0f, "0", "-0"),
        ((Half)1.5, "1.5", null), (Half.NegativeZero, "0", "-0"), ((NFloat)1.5, "1.5", null), (NFloat.NegativeZero, "0", "-0"),
        (new Complex(1, 2), "<1; 2>", null), (new Complex(1, -0.0), "<1; 0>", "<1; -0>"),
        (DayOfWeek.Monday, "Monday", null), ((DayOfWeek)9, "9", null), (FileShare.Read | FileShare.Delete, "Read, Delete", null),
        (new Version(1, 2, 3), "1.2.3", null), (new StreamId("a/b"), "a/b", null),
        (new Uri("HTTPS://Shop.test/a"), "https://shop.test/a", null),
        (new DateOnly(2026, 3, 1), "03/01/2026", null), (TimeSpan.FromSeconds(90.5), "00:01:30.5000000", null),
        (new TimeOnly(10, 20), "10:20", null), (new TimeOnly(10, 20, 5), "10:20:05", "10:20"),
        (new TimeOnly(10, 20, 5, 100), "10:20:05.1000000", "10:20"),
        (s_time, "03/01/2026 10:20:05", null), (DateTime.SpecifyKind(s_time, DateTimeKind.Unspecified), "03/01/2026 10:20:05", null),
        (s_time.AddMilliseconds(250), "03/01/2026 10:20:05.2500000", "03/01/2026 10:20:05"),
        (s_time.ToLocalTime(), "03/01/2026 10:20:05", FormattableString.Invariant($"{s_time.ToLocalTime():MM/dd/yyyy HH:mm:ss}")),
        (new DateTimeOffset(s_time), "03/01/2026 10:20:05 +00:00", null),
        (new DateTimeOffset(s_time).ToOffset(TimeSpan.FromHours(2)), "03/01/2026 10:20:05 +00:00", "03/01/2026 12:20:05 +02:00"),
        (new DateTimeOffset(s_time.AddMilliseconds(7)), "03/01/2026 10:20:05.0070000 +00:00", "03/01/2026 10:20:05 +00:00"),
        (new Id<string>("x"), "x", null), (new Id<decimal>(19.00m), "19", "19.00"), (new Id<decimal?>(19.0m), "19", "19.0"),
        (new Id<Id<TimeOnly>>(new(new(1, 2, 3))), "01:02:03", "01:02"), (new Seat(3, 14), "3-14", null), (new Sku("s"), "s", null),
        (System.Net.IPAddress.Loopback, "127.0.0.1", null),
    ];

    public static TheoryData<int> Lines => [.. Enumerable.Range(0, s_names.Length)];

    [Theory]
    [MemberData(nameof(Lines))]
    public void Key_names_its_pinned_stream_in_commands_and_in_reads(int line)
    {
        var (key, exact, preview) = s_names[line];
        var inCommand = typeof(StreamNameTests).GetMethod(nameof(StreamInCommand), BindingFlags.NonPublic | BindingFlags.Static)!
            .MakeGenericMethod(key.GetType());
        foreach (var (naming, text) in new[] { (KeyNaming.Exact, exact), (KeyNaming.Preview, preview ?? exact) })
        {
            Assert.Equal($"cell/{text}", inCommand.Invoke(null, [key, naming]));
            Assert.Equal(text, KeyText.Of(key, naming));
        }
        Assert.True(preview is null || KeyText.HasTwoSpellings(key));
    }

    [Fact]
    public void Every_built_in_key_type_is_pinned() => Assert.Empty(
        new[] { typeof(int), typeof(BigInteger), typeof(StreamId) }.SelectMany(type => type.Assembly.GetExportedTypes())
            .Where(type => !type.IsEnum && KeyFormats.Of(type) is not null).Except(s_names.Select(name => name.Key.GetType())));

    [Fact]
    public void Key_of_several_values_keeps_its_pinned_text() => Assert.Equal(@"a\,b\\,2.5", KeyText.Of((@"a,b\", 2.50m)));

    private static string StreamInCommand<TKey>(TKey key, KeyNaming naming)
    {
        var targets = new List<Target>();
        KeyedSlot<TKey>.Single<TKey>("Cell", same => same, FoldCompiler.Compile(typeof(Cell)), true).Collect(key, targets, naming);
        return Assert.Single(targets).Stream.Value;
    }

    public readonly record struct Id<T>(T Value);
}
