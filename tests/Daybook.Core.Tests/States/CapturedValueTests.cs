using System.Collections.Frozen;
using System.Collections.Immutable;
using System.Collections.Specialized;
using System.Globalization;
using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Upgrading;
using Daybook.Servers;
using static Daybook.Core.Tests.States.ChangedFoldTests;

namespace Daybook.Core.Tests.States;

/// <summary>A number reaches an upcast in many ways. Another number is another fold, and the same number the same fold.</summary>
public sealed class CapturedValueTests
{
    private static readonly Dictionary<string, Func<int, Func<int>>> s_kinds = new()
    {
        ["tuple key"] = n => Use(new Dictionary<(string, string), int> { [("a", "b")] = n }, v => v[("a", "b")]),
        ["in a key"] = n => Use(new Dictionary<(int, string), int> { [(n, "b")] = 1 }, v => v.Keys.First().Item1),
        ["record key"] = n => Use(new Dictionary<Rate, int> { [new(n)] = 1 }, v => v.ContainsKey(new(1)) ? 1 : 2),
        ["set of tuples"] = n => Use(ImmutableHashSet.Create((n, "a"), (0, "b"), (0, "c"), (0, "d")), v => v.Max().Item1),
        ["frozen"] = n => Use(new[] { (n, "a"), (0, "b") }.ToFrozenDictionary(x => x, x => 1), v => v.Count),
        ["tuple"] = n => Use((n, "a"), v => v.n),
        ["pair"] = n => Use(KeyValuePair.Create("a", n), v => v.Value),
        ["queue"] = n => Use(new Queue<int>([n]), v => v.Peek()),
        ["lookup"] = n => Use(new[] { n }.ToLookup(x => x, _ => 0), v => v.First().Key),
        ["collection expression"] = n => Use<IReadOnlyList<int>>([n, 0], v => v[0]),
        ["memory"] = n => Use(new ReadOnlyMemory<int>([n]), v => v.Span[0]),
        ["grid"] = n => Use(new int[n, 2 / n], v => v.GetLength(0)),
        ["lazy"] = n => Use(new Lazy<int>(() => n), v => v.Value),
        ["big integer"] = n => Use(new BigInteger(n), v => (int)v),
        ["version"] = n => Use(new Version(n, 0), v => v.Major),
        ["address"] = n => Use(new Uri($"http://localhost:{n}"), v => v.Port),
        ["pattern"] = n => Use(new Regex($"a{{{n}}}"), v => v.Match("aa").Length),
        ["JSON"] = n => Use(JsonElement.Parse($"[{n}]"), v => v[0].GetInt32()),
        ["JSON options"] = n => Use(new JsonSerializerOptions { MaxDepth = n }, v => v.MaxDepth),
        ["comparer"] = n => Use(new HashSet<string>(["a"], n == 1 ? null : StringComparer.OrdinalIgnoreCase), v => v.Contains("A") ? 2 : 1),
        ["derived from a list"] = n => Use(new Rates { n }, v => v[0]),
        ["interface property"] = n => Use<IRate>(new Rate(n), v => v.Value),
        ["strategy"] = n => Use<IRate>(n == 1 ? new One() : new Two(), v => v.Value),
        ["null"] = n => Use(n == 1 ? null : new One(), v => v is null ? 1 : 2),
        ["alias"] = n => Use(new Rate[] { new(1), new(2) } is var r ? new[] { r[0], r[1], r[n - 1] } : [], v => v[2].Value),
        ["printed record"] = n => Use(new Hidden(n), v => $"{v}".Length),
        ["number whose address is taken"] = n => () => int.Parse(n.ToString(CultureInfo.InvariantCulture), CultureInfo.InvariantCulture),
        ["first of two delegates"] = n => Use((Action<int[]>)(a => a[0] = n) + (a => a[0]++), v => Run(v)),
        ["name and value collection"] = n => Use(new NameValueCollection { ["a"] = new('x', n) }, v => v["a"]!.Length),
        ["place of a null"] = n => Use(n == 1 ? [1, null] : new int?[] { null, 1 }, v => v[0] ?? 2),
        ["end of an inner list"] = n => Use(n == 1 ? [[1], [2, 3]] : new int[][] { [1, 2], [3] }, v => v[0].Length),
        ["key of an empty list"] = n => Use(new Dictionary<int, int[]> { [n] = [] }, v => v.Keys.First()),
        ["printed object"] = n => Use<object>(new Printed(n), v => v.ToString()!.Length),
        ["serialized object"] = n => Use(new Serialized { Value = n }, v => JsonSerializer.Serialize(v).Length),
        ["static property"] = n => After(Settings.Rate = n, () => Settings.Rate),
        ["static table"] = n => After(Settings.Table["a"] = n, () => Settings.Table["a"]),
    };

    private readonly ReleasedBook _book = new(builder => builder.Configure(o => (o.Partitions, o.SnapshotEvery) = (1, 2)));
    private readonly LogLines _log = new();

    private interface IRate
    {
        int Value { get; }
    }

    public static TheoryData<string> Kinds => [.. s_kinds.Keys];

    [Theory, MemberData(nameof(Kinds))]
    public void Fold_changes_with_the_value_and_only_then(string kind)
    {
        var (first, same, other) = (FoldOf(1), FoldOf(1), FoldOf(2));

        Assert.Equal((null, first.Written), (same.Unverified, same.Written));
        Assert.NotEqual(first.Written, other.Written);

        FoldIdentity FoldOf(int number) => Release(s_kinds[kind](number)).BuildModel().Aggregate(typeof(Score)).Fold;
    }

    [Fact]
    public async Task Value_that_cannot_be_compared_is_folded_again_at_each_start_with_one_warning()
    {
        await FillAsync(Release(Query(1)));
        var shapes = await _book.Records.ListAsync(BookKeys.Shapes);

        Assert.Equal(8, await PointsAsync(Release(Query(2))));
        Assert.Contains("which cannot be compared", Assert.Single(_log.Lines, line => line.StartsWith("Warning", StringComparison.Ordinal)),
            StringComparison.Ordinal);
        Assert.Equal(shapes, await _book.Records.ListAsync(BookKeys.Shapes));
    }

    [Fact]
    public async Task Value_that_cannot_be_compared_keeps_a_state_whose_events_are_gone()
    {
        await FillAsync(Release(Query(1)));
        await using (var book = await Release(Query(1)).OpenAsync())
            await ReleasedBook.TruncateAsync(book);

        Assert.Equal(4, await PointsAsync(Release(Query(1))));
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Snapshot_of_the_previous_daybook_replaces_events_that_are_gone_or_do_not_fold(bool isTruncated)
    {
        var rates = new Dictionary<(int, int), int> { [(0, 0)] = 1 };
        using var isBroken = new ManualResetEventSlim();
        DaybookBuilder Current() => Release(() => isBroken.IsSet ? throw new FormatException() : rates[(0, 0)]);
        var old = Current();
        var score = old.BuildModel().Aggregate(typeof(Score));
        score.Fold = new(FoldIdentity.IdOf(FoldCode.Of(score, score.Codec.Registered).Former, 1));
        await using (var book = await old.OpenAsync())
        {
            await HitAsync(book);
            await (isTruncated ? ReleasedBook.TruncateAsync(book) : book.Send(new Add<string>("later", 1)).AsTask());
        }
        isBroken.Set();

        Assert.Equal(4, await PointsAsync(Current()));
        Assert.Contains(_log.Lines, line => line.Contains("score/a continues from a snapshot", StringComparison.Ordinal));
    }

    private static Func<int> Use<T>(T value, Func<T, int> read) => () => read(value);

    private static Func<int> After(int _, Func<int> read) => read;

    private static Func<int> Query(int number) => Use(Enumerable.Range(0, 3).Where(each => each == number), v => v.Sum());

    private static int Run(Action<int[]> steps)
    {
        var cell = new int[1];
        steps(cell);
        return cell[0];
    }

    private static async Task HitAsync(Book book)
    {
        for (var i = 0; i < 4; i++)
            await book.Send(new Hit("a"));
    }

    private static async Task FillAsync(DaybookBuilder release)
    {
        await using var book = await release.OpenAsync();
        await HitAsync(book);
    }

    private DaybookBuilder Release(Func<int> factor) =>
        _book.Builder().AddHandlers(typeof(Scoring)).AddUpcast<OldScored, Scored>(old => new(old.Hits * factor()));

    private async Task<int> PointsAsync(DaybookBuilder release)
    {
        await using var book = await release.OpenAsync(logging: _log);
        return (await book.ReadAsync<Score>("a")).State!.Points;
    }

    private sealed record Rate(int Value) : IRate;

    private sealed record Hidden(int Value);

    private sealed class Printed(int length)
    {
        public override string ToString() => new('x', length);
    }

    private sealed class Serialized
    {
        public int Value { get; init; }
    }

    private sealed class Rates : List<int>;

    private sealed class One : IRate
    {
        public int Value => 1;
    }

    private sealed class Two : IRate
    {
        public int Value => 2;
    }

    private static class Settings
    {
        public static readonly Dictionary<string, int> Table = [];

        public static int Rate { get; set; }
    }

    private static class Scoring
    {
        public static Decision Handle(Hit c, Score? score) => Decision.Emit(new OldScored(1));
    }
}
