using Vogen;

namespace Daybook.Deploys.Tests.Libraries;

[ValueObject<int>]
public readonly partial struct SeatNumber;

[ValueObject<string>]
public sealed partial class CustomerName;

/// <summary>Models that use Noda Time, Ardalis.SmartEnum, and id types that Vogen generates.</summary>
public sealed class PackageTests
{
    private const string Tiers = """
        [JsonConverter(typeof(ByName))] public sealed class Tier(string name, int value) : SmartEnum<Tier>(name, value)
        {
            public static readonly Tier Basic = new("basic", 0), Gold = new("gold", NUMBER);
        }
        public sealed class ByName : JsonConverter<Tier>
        {
            public override Tier Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions options) => Tier.FromName(json.GetString());
            public override void Write(Utf8JsonWriter json, Tier tier, JsonSerializerOptions options) => json.WriteStringValue(tier.Name);
        }
        """;

    private const string LinkedStages = """
        [JsonConverter(typeof(ByName))] public sealed class Stage(string name, int value) : SmartEnum<Stage>(name, value)
        {
            public static readonly Stage A = new("a", NUMBER), B = new("b", 8), C = new("c", 9);
            public Stage[] Next { get; private set; } = [];
            static Stage() => A.Next = B.Next = C.Next = [A, B, C];
        }
        public sealed class ByName : JsonConverter<Stage>
        {
            public override Stage Read(ref Utf8JsonReader json, Type type, JsonSerializerOptions o) => Stage.FromName(json.GetString());
            public override void Write(Utf8JsonWriter json, Stage stage, JsonSerializerOptions o) => json.WriteStringValue(stage.Name);
        }
        """;

    /// <summary>In each model, an event counts as much as the argument says.</summary>
    private static readonly Dictionary<string, Func<int, Counting>> s_models = new()
    {
        ["instant"] = n => AtMidnight($"e.Value.ToUnixTimeSeconds() + {n}"),
        ["local date"] = n => new($"e.Value.PlusDays({n}).Day") { Member = $"{Counting.Noda} LocalDate", Value = "new(2020, 1, 31)" },
        ["zoned time"] = n => new($"e.Value.Hour * {n}")
        {
            Member = $"{Counting.Noda} ZonedDateTime",
            Value = $"NodaConstants.UnixEpoch.InZone({Zone(1)})",
        },
        ["static zone"] = n => AtMidnight("e.Value.InZone(Shop.Zone).Hour") with
        {
            Types = $"static class Shop {{ public static readonly DateTimeZone Zone = {Zone(n)}; }}",
            Startup = "Shop.Zone.GetUtcOffset(Instant.FromUnixTimeSeconds(Random.Shared.Next()));", // fills the zone's cache
        },
        ["configured zone"] = n => AtMidnight("e.Value.InZone(Shop.Zone!).Hour") with
        {
            Types = "static class Shop { public static DateTimeZone? Zone; }",
            Startup = $"Shop.Zone = {Zone(n)};",
        },
        ["static pattern"] = n => AtMidnight("Shop.Day.Format(e.Value).Length - 1") with
        {
            Types = "static class Shop { public static readonly InstantPattern Day = " +
                $"InstantPattern.CreateWithInvariantCulture(\"-{new string('d', n)}\"); }}",
        },
        ["captured duration"] = n => AtMidnight("e.Value.ToUnixTimeSeconds()") with
        {
            Startup = $"var shift = Duration.FromSeconds({n}); book.AddUpcast<Counted, Counted>(e => new(e.Value + shift));",
        },
        ["smart enum"] = n => new("e.Value == Tier.Gold ? e.Value.Value : 0", With(Tiers, n)) { Member = "Tier", Value = "Tier.Gold" },
        ["linked smart enum"] = n => new("Stage.B.Next[0].Value", With(LinkedStages, n)) { Member = "Stage", Value = "Stage.A" },
        ["generated struct"] = n => new($"e.Value.Value * {n}")
        {
            Member = $"{typeof(SeatNumber)}",
            Value = $"{typeof(SeatNumber)}.From(1)",
        },
        ["generated class"] = n => new($"e.Value.Value.Length * {n}")
        {
            Member = $"{typeof(CustomerName)}",
            Value = $"{typeof(CustomerName)}.From(\"a\")",
        },
    };

    public static TheoryData<string> Models => [.. s_models.Keys];

    [Theory]
    [MemberData(nameof(Models))]
    public async Task Snapshots_survive_an_unrelated_change_but_not_a_change_of_the_fold(string model)
    {
        using var folder = new TemporaryFolder();
        var first = s_models[model](1);
        await first.RunAsync(folder);

        // A smart enum finds its members by reflection, so only the same build can use its snapshots.
        var usesReflection = model.EndsWith("smart enum", StringComparison.Ordinal);
        var next = usesReflection ? first : first with { Types = first.Types + " class Unrelated;" };
        (await next.RunAsync(folder)).Expect(4, isRebuilt: false);
        (await s_models[model](2).RunAsync(folder)).Expect(16, isRebuilt: true);
    }

    [Fact]
    public async Task Member_of_a_smart_enum_that_the_fold_reaches_only_by_reflection_changes_the_fold()
    {
        static Counting Model(int number) =>
            new("e.Value.Value", With(Tiers, number)) { Member = "Tier", Value = "Tier.FromName(\"gold\")" };
        using var folder = new TemporaryFolder();
        await Model(1).RunAsync(folder);

        (await Model(2).RunAsync(folder)).Expect(8, isRebuilt: true);
    }

    private static string With(string code, int number) => code.Replace("NUMBER", $"{number}", StringComparison.Ordinal);

    private static string Zone(int hours) => $"DateTimeZoneProviders.Tzdb[\"Europe/{(hours == 1 ? "Berlin" : "Helsinki")}\"]";

    private static Counting AtMidnight(string number) =>
        new(number) { Member = $"{Counting.Noda} Instant", Value = "NodaConstants.UnixEpoch" };
}
