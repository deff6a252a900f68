using System.Reflection;
using System.Reflection.Emit;
using System.Text;
using System.Text.RegularExpressions;
using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Memory;
using Daybook.Projections;
using Daybook.Testing.Time;
using Microsoft.Data.Sqlite;

namespace Daybook.Embedded.Tests.Sqlite;

/// <summary>A projection whose code has changed, although nobody has raised its version.</summary>
public sealed class ChangedCodeTests : IDisposable
{
    private readonly TemporaryFolder _folder = new();
    private readonly ManualTime _time = new();
    private bool _hasRetention;

    public void Dispose() => _folder.Dispose();

    [Fact]
    public async Task Changed_code_is_rebuilt_and_so_is_a_rollback()
    {
        Assert.Equal((1, 10), await VisitAsync<TenPoints>());
        Assert.Equal((1, 20), await VisitAsync<TenPoints>());

        var (version, points) = await VisitAsync<TwoPoints>();

        Assert.Equal((1, 6), (version % 1000, points));
        Assert.NotEqual(1, version);
        Assert.Equal((version, 8), await VisitAsync<TwoPoints>());
        Assert.Equal((1, 50), await VisitAsync<TenPoints>());
    }

    [Fact]
    public async Task Changed_upcast_is_rebuilt()
    {
        await VisitAsync<TenPoints>();

        Assert.Equal(60, (await VisitAsync<TenPoints>(guestsPerParty: 3)).Points);
    }

    [Theory, InlineData(typeof(ByTypeArgument)), InlineData(typeof(ByTypeName))]
    public void Upcast_is_code_of_a_projection_that_casts_to_no_event(Type projection) => Assert.NotEqual(
        ProjectionCode.Of(projection, Builder(1).BuildModel().Codec.Registered).Id,
        ProjectionCode.Of(projection, Builder(3).BuildModel().Codec.Registered).Id);

    [Fact]
    public void Static_value_that_an_upcast_reads_is_code()
    {
        var before = Id();
        Assert.Equal(before, Id());

        Parties.Size = 4;

        Assert.NotEqual(before, Id());

        static uint Id() => ProjectionCode.Of(typeof(TenPoints), new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers))
            .AddUpcast<PartyCame, GuestsCame>(_ => new(Parties.Size)).BuildModel().Codec.Registered).Id;
    }

    [Fact]
    public void Computed_property_with_a_setter_is_code() =>
        Assert.NotEqual(PropertyCode.Of(typeof(Doubled.Price)), PropertyCode.Of(typeof(Tripled.Price)));

    [Fact]
    public async Task After_a_rollback_the_attribute_keeps_the_read_model_of_the_release_that_runs()
    {
        _hasRetention = true;
        await VisitAsync<TenPoints>();
        await VisitAsync<TwoPoints>();
        await VisitAndExpireAsync();

        var refused = await Assert.ThrowsAsync<DaybookException>(() => VisitAsync<TenByConvention>());

        var running = ProjectionCode.Of(typeof(TenPoints), Builder(1).BuildModel().Codec.Registered).Id;
        Assert.Contains($"[HarmlessChange(\"{running:x8}\"", refused.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Projection_that_reads_its_own_model_as_it_is_does_not_wait_for_itself()
    {
        await VisitAsync<TenPoints>();
        var opened = new TaskCompletionSource<Book>();
        ReadsItself.Opened = opened.Task;
        await using var book = await Builder(1).AddProjection<ReadsItself, Score>().OpenAsync();

        opened.SetResult(book);

        Assert.Equal(new Score(1), await book.ReadModel<Score>().GetAsync("ann"));
    }

    [Fact]
    public async Task Changed_method_that_is_found_by_reflection_is_rebuilt()
    {
        Assert.Equal((1, 10), await VisitAsync<TenByConvention>());

        Assert.Equal(4, (await VisitAsync<TwoByConvention>()).Points);
    }

    [Fact]
    public async Task First_query_of_a_version_with_another_order_misses_nothing()
    {
        await VisitAsync<TenPoints>();

        Assert.Equal((2, 20), await VisitAsync<PointsByPartition>());
    }

    [Fact]
    public void Enum_of_the_documents_is_code()
    {
        var events = Builder(1).BuildModel().Codec.Registered;

        Assert.Equal(ProjectionCode.Of(typeof(Colors), events).Id, ProjectionCode.Of(typeof(SameColors), events).Id);
        Assert.NotEqual(ProjectionCode.Of(typeof(Colors), events).Id, ProjectionCode.Of(typeof(SwappedColors), events).Id);
    }

    [Fact]
    public async Task Book_keeps_its_copy_of_the_codes_in_the_golden_form()
    {
        const string Key = "feature-caches/projection-codes";
        const string Earlier = """["other",2,4294967294,734985002]""";
        var records = new MemoryCoordinator();
        await records.CreateAsync(Key, Encoding.UTF8.GetBytes($"[{Earlier}]"));
        var ledgers = new MemoryLedgerStore();
        await using var book = await Builder(1).UseLedgers(_ => new(ledgers)).UseCoordinator(_ => new(records))
            .AddProjection<TenPoints, Score>().OpenAsync();

        Assert.Null(await book.ReadModel<Score>().GetAsync("ann"));

        var code = ProjectionCode.Of(typeof(TenPoints), Builder(1).BuildModel().Codec.Registered).Id;
        Assert.Equal($"""[{Earlier},["points",1,{code},1]]""", Encoding.UTF8.GetString((await records.ReadAsync(Key))!.Value.Span));
    }

    [Fact]
    public async Task Read_model_of_another_book_fails_its_queries()
    {
        await VisitAsync<TenPoints>();
        await using var other = await Builder(1).UseLedgers(_ => new(new MemoryLedgerStore()))
            .UseCoordinator(_ => new(new MemoryCoordinator())).AddProjection<TenPoints, Score>().OpenAsync();

        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await other.ReadModel<Score>().GetAsync("ann"));

        Assert.Equal(ErrorCode.OtherBook, refused.Code);
    }

    [Fact]
    public async Task Static_values_are_not_code()
    {
        await VisitAsync<TenPoints>();
        Points.LastStart = Guid.NewGuid();

        Assert.Equal((1, 20), await VisitAsync<TenPoints>());
    }

    [Fact]
    public async Task Build_of_an_earlier_release_adopts_the_code_that_it_finds()
    {
        await VisitAsync<TenPoints>();
        await using (var file = new SqliteConnection($"Data Source={_folder["read-models.db"]};Pooling=False"))
        {
            await file.OpenAsync();
            await using var drop = new SqliteCommand("DROP TABLE daybook_codes", file);
            await drop.ExecuteNonQueryAsync();
        }

        Assert.Equal((1, 12), await VisitAsync<TwoPoints>());
    }

    [Fact]
    public async Task After_expiry_changed_code_is_refused_with_the_attribute_that_keeps_the_read_model()
    {
        await VisitAndExpireAsync();

        var refused = await Assert.ThrowsAsync<DaybookException>(() => VisitAsync<TwoPoints>());

        Assert.Equal((1, 20), await VisitAsync<TenPoints>());
        var ids = Regex.Match(refused.Message, """\[HarmlessChange\("(\w{8})", "(\w{8})"\)\]""").Groups;
        Assert.Equal(Id(typeof(TwoPoints)), ids[2].Value);
        var marked = Subclass(typeof(TwoPoints), ids[1].Value, Id(Subclass(typeof(TwoPoints), ids[1].Value, ids[1].Value)));
        var visit = typeof(ChangedCodeTests).GetMethod(nameof(VisitAsync), BindingFlags.NonPublic | BindingFlags.Instance)!;
        Assert.Equal((1, 22), await (Task<(int, long)>)visit.MakeGenericMethod(marked).Invoke(this, [1])!);

        string Id(Type projection) => $"{ProjectionCode.Of(projection, Builder(1).BuildModel().Codec.Registered).Id:x8}";
    }

    [Fact]
    public async Task Incomplete_version_neither_answers_nor_replaces_the_complete_one()
    {
        await VisitAndExpireAsync();

        var refused = await Assert.ThrowsAsync<DaybookException>(() => VisitAsync<RaisedPoints>());

        Assert.Contains("projections accept points", refused.Message, StringComparison.Ordinal);
        Assert.Equal((1, 30), await VisitAsync<TenPoints>());
    }

    /// <summary>An attribute cannot name ids that depend on the compiler, so the class that has it is made at run time.</summary>
    private static Type Subclass(Type projection, string from, string to)
    {
        var type = AssemblyBuilder.DefineDynamicAssembly(new("Marked"), AssemblyBuilderAccess.Run).DefineDynamicModule("Marked")
            .DefineType("Marked", TypeAttributes.Public, projection);
        type.SetCustomAttribute(new(typeof(ProjectionAttribute).GetConstructors()[0], ["points"]));
        type.SetCustomAttribute(new(typeof(HarmlessChangeAttribute).GetConstructors()[0], [from, to]));
        return type.CreateType();
    }

    private async Task VisitAndExpireAsync()
    {
        _hasRetention = true;
        await VisitAsync<TenPoints>();
        _time.Advance(TimeSpan.FromDays(40));
        await using var book = await Builder(1).AddProjection<TenPoints, Score>().OpenAsync(time: _time);
        await book.Expiry!.WorkAsync(rests: false, default);
    }

    private async Task<(int Version, long Points)> VisitAsync<TProjection>(int guestsPerParty = 1)
        where TProjection : class, IDocumentProjection<Score>
    {
        await using var book = await Builder(guestsPerParty).AddProjection<TProjection, Score>().OpenAsync(time: _time);
        await book.SendAsync(new Visit("ann"), new CommandId(Guid.NewGuid()));
        return (book.Projections.Registered.Single().Version, (await book.ReadModel<Score>().GetAsync("ann"))!.Points);
    }

    private DaybookBuilder Builder(int guestsPerParty)
    {
        var builder = new DaybookBuilder().UseEmbedded(_folder.Path).AddHandlers(typeof(Handlers))
            .Configure(options => options.Partitions = 2).AddUpcast<PartyCame, GuestsCame>(_ => new(guestsPerParty));
        return _hasRetention ? builder.WithRetention(all => all.Category<Card>(Retention.For(TimeSpan.FromDays(30)))) : builder;
    }

    [EventType("card.party-came.v1")]
    public sealed record PartyCame;

    [EventType("card.guests-came.v1")]
    public sealed record GuestsCame(int Guests);

    public sealed record Card(int Visits)
    {
        public static Card Create(GuestsCame e) => new(1);

        public Card Apply(GuestsCame e) => new(Visits + 1);
    }

    public sealed record Visit(string Card);

    public static class Handlers
    {
        public static Decision Handle(Visit c, Card? card) => Decision.Emit(new PartyCame());
    }

    public sealed record Score(long Points);

    public abstract class Points(int perGuest) : IDocumentProjection<Score>
    {
        public static Guid LastStart { get; set; } = Guid.NewGuid();

        public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
            projected.Body is GuestsCame && LastStart != Guid.Empty ? [projected.Recorded.Stream.Key] : [];

        public Score? Apply(string key, Score? document, ProjectedEvent projected) =>
            new((document?.Points ?? 0) + (perGuest * ((GuestsCame)projected.Body).Guests));
    }

    [Projection("points")]
    public sealed class TenPoints() : Points(10);

    [Projection("points")]
    public class TwoPoints() : Points(2);

    [Projection("points", Version = 2)]
    public sealed class RaisedPoints() : Points(2);

    [Projection("points", Version = 2, Order = ProjectionOrder.ByPartition)]
    public sealed class PointsByPartition() : Points(10);

    public static class Parties
    {
        public static int Size { get; set; } = 2;
    }

    public static class Doubled
    {
        public sealed record Price(int Net)
        {
            public int Gross { get => 2 * Net; init => _ = value; }
        }
    }

    public static class Tripled
    {
        public sealed record Price(int Net)
        {
            public int Gross { get => 3 * Net; init => _ = value; }
        }
    }

    [Projection("points")]
    public sealed class ByTypeArgument : IDocumentProjection<Score>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Score? Apply(string key, Score? document, ProjectedEvent projected) => new(As<GuestsCame>(projected)?.Guests ?? 0);

        private static T? As<T>(ProjectedEvent projected)
            where T : class => projected.Body as T;
    }

    [Projection("points", Types = ["card.guests-came.v1"])]
    public sealed class ByTypeName : IDocumentProjection<Score>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => ["all"];

        public Score? Apply(string key, Score? document, ProjectedEvent projected) => new(projected.Body.GetHashCode());
    }

    [Projection("points", Version = 3)]
    public sealed class ReadsItself : IDocumentProjection<Score>
    {
        public static Task<Book>? Opened { get; set; }

        public IEnumerable<string> KeysOf(ProjectedEvent projected) =>
            Opened!.Result.ReadModel<Score>().AllowStale().GetAsync("nobody").AsTask().Result is null ? ["ann"] : [];

        public Score? Apply(string key, Score? document, ProjectedEvent projected) => new(1);
    }

    public abstract class Conventions : IDocumentProjection<Score>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => MethodFor(projected) is null ? [] : [projected.Recorded.Stream.Key];

        public Score? Apply(string key, Score? document, ProjectedEvent projected) =>
            new((document?.Points ?? 0) + (int)MethodFor(projected)!.Invoke(null, [projected.Body])!);

        private MethodInfo? MethodFor(ProjectedEvent projected) => GetType().GetMethod("PointsOf", [projected.Body.GetType()]);
    }

    [Projection("points")]
    public sealed class TenByConvention : Conventions
    {
        public static int PointsOf(GuestsCame e) => 10 * e.Guests;
    }

    [Projection("points")]
    public sealed class TwoByConvention : Conventions
    {
        public static int PointsOf(GuestsCame e) => 2 * e.Guests;
    }

    [Projection("colors")]
    public sealed class Colors : IDocumentProjection<Colors.Paint>
    {
        public enum Color { Red, Blue }

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Paint? Apply(string key, Paint? document, ProjectedEvent projected) => document;

        public sealed record Paint(Color Color);
    }

    [Projection("colors")]
    public sealed class SameColors : IDocumentProjection<SameColors.Paint>
    {
        public enum Color { Red, Blue }

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Paint? Apply(string key, Paint? document, ProjectedEvent projected) => document;

        public sealed record Paint(Color Color);
    }

    [Projection("colors")]
    public sealed class SwappedColors : IDocumentProjection<SwappedColors.Paint>
    {
        public enum Color { Blue, Red }

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Paint? Apply(string key, Paint? document, ProjectedEvent projected) => document;

        public sealed record Paint(Color Color);
    }
}
