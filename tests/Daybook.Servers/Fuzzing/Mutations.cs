using System.Text;
using System.Text.Json.Nodes;

namespace Daybook.Servers.Fuzzing;

/// <summary>Ways to damage a valid input.</summary>
public static class Mutations
{
    private static readonly byte[][] s_numbers =
    [
        [0], [1], [0x7F], [0x80], [0xFF], [0, 0, 0, 0], [0xFF, 0xFF, 0xFF, 0x7F], [0xFF, 0xFF, 0xFF, 0xFF], [0, 0, 0, 0x40],
        [0, 0, 0, 0x80], [0xFF, 0xFF, 0xFF, 0xFF, 0x07], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x7F],
        [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x7F], [0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0xFF, 0x01],
    ];

    private static readonly string[] s_values =
    [
        "null", "true", "-1", "0", "1", "2", "1.5", "2000000000", "9223372036854775807", "1e400", "\"\"", "\"x/../y\"", "[]", "[null]",
        "[[]]", "{}", "[{}]",
    ];

    /// <summary>One to three changes to binary data. Extreme numbers, fixed-width and variable-length, are the most likely.</summary>
    public static byte[] OfBytes(byte[] input, Random random)
    {
        var bytes = input.ToArray();
        for (var changes = random.Next(1, 4); changes > 0 && bytes.Length > 0; changes--)
        {
            var (at, number) = (random.Next(bytes.Length), s_numbers[random.Next(s_numbers.Length)]);
            var end = Math.Min(bytes.Length, at + random.Next(1, 17));
            bytes = random.Next(10) switch
            {
                0 => bytes[..at],
                1 => [.. bytes[..at], .. bytes[end..]],
                2 => [.. bytes[..end], .. bytes[at..]],
                3 => [.. bytes[..at], (byte)(bytes[at] ^ (1 << random.Next(8))), .. bytes[(at + 1)..]],
                4 => [.. bytes[..at], (byte)random.Next(256), .. bytes[(at + 1)..]],
                5 or 6 => [.. bytes[..at], .. number, .. bytes[(at + 1)..]],
                _ => [.. bytes[..at], .. number, .. bytes[Math.Min(bytes.Length, at + number.Length)..]],
            };
        }
        return bytes;
    }

    /// <summary>Mostly leaves the syntax intact, and removes one value or replaces it with an odd one.</summary>
    public static byte[] OfJson(byte[] input, Random random)
    {
        if (random.Next(4) == 0)
            return OfBytes(input, random);
        var root = JsonNode.Parse(input)!;
        var (slots, value) = (SlotsOf(root).ToArray(), s_values[random.Next(s_values.Length)]);
        if (random.Next(slots.Length + 1) is var chosen && chosen == slots.Length)
            return Encoding.UTF8.GetBytes(value);
        var (parent, index) = slots[chosen];
        if (random.Next(4) > 0)
            parent[index] = JsonNode.Parse(value);
        else if (parent is JsonArray array)
            array.RemoveAt(index);
        else
            parent.AsObject().RemoveAt(index);
        return Encoding.UTF8.GetBytes(root.ToJsonString());
    }

    private static IEnumerable<(JsonNode Parent, int Index)> SlotsOf(JsonNode? node) =>
        Enumerable.Range(0, node switch { JsonArray array => array.Count, JsonObject members => members.Count, _ => 0 })
            .SelectMany(index => SlotsOf(node![index]).Prepend((node, index)));
}
