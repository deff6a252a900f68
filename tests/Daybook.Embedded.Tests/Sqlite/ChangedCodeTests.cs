using System.Reflection;
using System.Reflection.Emit;
using System.Text.RegularExpressions;
using Daybook.Core.Features;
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
}
