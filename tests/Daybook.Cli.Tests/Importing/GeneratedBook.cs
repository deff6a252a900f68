using System.Diagnostics;
using System.Text;
using Daybook.Embedded;

namespace Daybook.Cli.Tests.Importing;

/// <summary>Fills a book from a seed with concurrent transactions, tags, tenants, metadata and awkward bodies.</summary>
internal static class GeneratedBook
{
    public static readonly string?[] Tenants = [null, "north", "south"];

    private static readonly string[] s_texts = ["plain", "Müller", "a+b <c>", "\"q\"\\", "line\nbreak\e[0m", "😀", "\u202Eright", ""];
    private static readonly string?[] s_contentTypes = [null, "application/json", "application/x-protobuf", "text/csv; charset=iso-8859-1"];

    private static readonly byte[][] s_bodies =
    [
        [], [0x20, 0x35], [0xFF, 0x00, 0x0A], Encoding.Latin1.GetBytes("\"Müller\""), [0xEF, 0xBB, 0xBF, .. "{}"u8],
        .. new[]
        {
            "null", "1.20", "{ \"a\" :\r\n[1, 2] }\n", "{\"a\":1,\"a\":2}", "\"\\ud800\"", "{\"\\udc00\":0}", "\"\\u00fc\\/\"",
            "\"ü😀\"", "\"\u202E\u009B\"", "{} {}", Nested(63), Nested(64), Nested(65),
        }.Select(Encoding.UTF8.GetBytes),
    ];

    public static DaybookBuilder At(string folder, int partitions) =>
        new DaybookBuilder().UseEmbedded(folder).Configure(o => o.Partitions = partitions);

    public static DaybookBuilder Register(DaybookBuilder builder) => School.Register(builder).AddHandlers(typeof(JugHandlers));

    public static IDaybook ScopeOf(Book book, string? tenant) => tenant is null ? book : book.ForTenant(tenant);

    public static async Task FillAsync(Book book, int seed)
    {
        await Task.WhenAll(Enumerable.Range(0, 4).Select(client => SendAsync(book, new Random((seed * 4) + client))));
        string[] prefixes = ["jug/f", "jug/t", "pupil/", "lesson/"];
        foreach (var scope in Tenants.Select(tenant => ScopeOf(book, tenant)))
        {
            foreach (var stream in prefixes.SelectMany(prefix => "abcdef".Select(key => new StreamId(prefix + key))))
                await scope.Streams.ReadAsync(stream).CountAsync(); // waits until its partition has committed the last transaction
        }
    }

    private static string Nested(int depth) => new string('[', depth) + new string(']', depth);

    private static async Task SendAsync(Book book, Random random)
    {
        for (var step = 0; step < 30; step++)
        {
            var (tenant, id) = (Pick(Tenants), new CommandId(Guid.NewGuid()));
            var (scope, options, keys) = (ScopeOf(book, tenant), OptionsOf(random), random.GetItems(["a", "b", "c", "d", "e", "f"], 3));
            using var activity = random.Next(3) == 0 ? new Activity("request").Start() : null;
            _ = await (random.Next(6) switch
            {
                0 => scope.SendAsync(new School.Enroll(keys[0], $"{keys[1]}@school"), id, options),
                1 => scope.SendAsync(new School.Attend(keys[0], keys[1]), id, options),
                2 => scope.Streams.AppendAsync(
                    new StreamId($"file/{keys[0]}"), ExpectedVersion.Any, new[] { Raw(), Raw() }.AsMemory(random.Next(2)), id, options),
                _ => scope.SendAsync(new Shift($"w{keys[0]}", $"f{keys[1]}", $"t{keys[2]}", Pick(s_texts)), id, options),
            });
        }

        T Pick<T>(T[] all) => all[random.Next(all.Length)];

        EventData Raw() => new("raw", Pick(s_bodies)) { ContentType = Pick(s_contentTypes) };
    }

    private static CommandOptions OptionsOf(Random random) => new()
    {
        CausationId = random.Next(2) == 0 ? null : s_texts[random.Next(s_texts.Length)],
        CorrelationId = random.Next(2) == 0 ? null : s_texts[random.Next(s_texts.Length)],
        Headers = random.Next(3) == 0 ? null
            : Enumerable.Range(0, random.Next(1, 3)).ToDictionary(number => $"Name{number}", _ => random.GetItems(s_texts, 1)[0]),
    };

    /// <summary>Its first aggregate gets no event, so the partition that decides it may have none.</summary>
    internal sealed record Shift(string Witness, string From, string To, string Note);

    [EventType("jugs.shifted")]
    internal sealed record Shifted(decimal Amount, string Note);

    internal sealed record Jug(decimal Level)
    {
        public static Jug Create(Shifted e) => new(e.Amount);

        public Jug Apply(Shifted e) => new(Level + e.Amount);
    }

    internal static class JugHandlers
    {
        public static Decision Handle(Shift c, Jug? witness, Jug? from, Jug? to) =>
            Decision.On(c.From).Emit(new Shifted(-1, c.Note)).On(c.To).Emit(new Shifted(1, c.Note));
    }

    /// <summary>The event in a later release, which would read every amount as zero. It is generic, so that the tests which register this
    /// whole assembly do not find it.</summary>
    [EventType("jugs.shifted")]
    internal sealed record Renamed<T>(T Liters, string Note);
}
