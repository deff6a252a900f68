using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Daybook.Core.Common;
using Daybook.Core.Model;
using Daybook.Core.Partition;
using Daybook.Core.Serialization;
using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Shapes;
using Daybook.Core.Tests.Upgrading;
using Daybook.Servers;

namespace Daybook.Core.Tests.States;

/// <summary>Releases differ in the factor of an upcast. The plugins' tests compile the other kinds of changes.</summary>
public sealed class ChangedFoldTests
{
    private readonly ReleasedBook _book = new(builder => builder.Configure(o => (o.Partitions, o.SnapshotEvery) = (1, 5)));
    private readonly LogLines _log = new();
    private int _upcasts;

    [Fact]
    public async Task Same_fold_keeps_its_snapshots()
    {
        await FillAsync(Release(1));

        Assert.Equal((11, 1), await ReadAsync(Release(1)));
        Assert.DoesNotContain(_log.Lines, line => line.Contains("fold", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Changed_fold_is_folded_from_the_events_once_and_so_is_a_rollback()
    {
        await FillAsync(Release(1));

        Assert.Equal((22, 11), await ReadAsync(Release(2)));
        ExpectLogged("Information: The fold of Score has changed");
        Assert.Equal((22, 0), await ReadAsync(Release(2)));
        Assert.Equal((11, 11), await ReadAsync(Release(1)));
    }

    [Fact]
    public async Task Old_version_is_not_read_from_an_outdated_snapshot()
    {
        await FillAsync(Release(1));
        await using var book = await Release(2).OpenAsync();

        Assert.Equal(20, (await book.ReadAsync<Score>("a", new StreamVersion(10))).State!.Points);
    }

    [Fact]
    public async Task Changed_fold_of_deleted_events_is_refused_until_it_is_accepted_and_a_rollback_is_not()
    {
        await FillAsync(Release(1));
        await TruncateAsync(Release(1));

        var refusal = await Assert.ThrowsAsync<DaybookException>(() => ReadAsync(Release(2)));

        Assert.Equal(ErrorCode.InvalidArgument, refusal.Code);
        Assert.Matches("'score/a' has lost events.*HarmlessChange.*AcceptShape", refusal.Message);
        Assert.Equal((11, 0), await ReadAsync(Release(2).Accepting(refusal)));
        ExpectLogged("Warning: score/a continues from a snapshot that another fold of Score wrote");
        Assert.Equal((11, 0), await ReadAsync(Release(1)));
        await Assert.ThrowsAsync<DaybookException>(() => ReadAsync(Release(3).Accepting(refusal)));
    }

    [Fact]
    public async Task Truncation_folds_again_before_it_deletes_the_events()
    {
        await FillAsync(Release(1));
        await TruncateAsync(Release(2));

        Assert.Equal((22, 0), await ReadAsync(Release(2)));
        Assert.DoesNotContain(_log.Lines, line => line.StartsWith("Warning: score/a", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Snapshot_of_an_earlier_daybook_is_folded_again_once()
    {
        await FillAsync(WithoutFold(Release(1)));

        Assert.Equal((11, 11), await ReadAsync(Release(1)));
        Assert.Equal((11, 0), await ReadAsync(Release(1)));
    }

    [Fact]
    public async Task Snapshot_of_an_earlier_daybook_replaces_deleted_events_without_a_warning()
    {
        await FillAsync(WithoutFold(Release(1)));
        await TruncateAsync(WithoutFold(Release(1)));

        Assert.Equal((11, 0), await ReadAsync(Release(1)));
        ExpectLogged("Information: score/a continues from a snapshot of Score whose fold was not recorded");
    }

    [Fact]
    public async Task Snapshot_from_before_folds_were_recorded_replaces_deleted_events_after_a_compatible_change()
    {
        await FillAsync(WithoutFold(Release(1)));
        await TruncateAsync(WithoutFold(Release(1)));
        await _book.ForgetUpgradeAsync();

        await using var book = await _book.Builder().AddAggregate<LabelledScore>().OpenAsync();

        Assert.Equal(new LabelledScore(11), (await book.ReadAsync<LabelledScore>("a")).State);
    }

    [Fact]
    public async Task Snapshot_of_an_earlier_daybook_replaces_events_that_no_longer_fold()
    {
        await FillAsync(WithoutFold(Release(1)), events: 10);

        Assert.Equal((10, 0), await ReadAsync(_book.Builder().AddAggregate<Score>()));
        ExpectLogged("No event type is registered under the name 'fold.scored.v1'");
    }

    [Fact]
    public async Task Changed_fold_that_cannot_read_the_events_fails()
    {
        await FillAsync(Release(1), events: 10);

        var error = await Assert.ThrowsAsync<DaybookException>(() => ReadAsync(_book.Builder().AddAggregate<Score>()));

        Assert.Equal(ErrorCode.UnknownType, error.Code);
    }

    [Fact]
    public async Task Changed_serializer_is_folded_from_the_events()
    {
        await FillAsync(Release(1).UseSerializer(new Custom(factor: 1)));

        Assert.Equal((11, 1), await ReadAsync(Release(1).UseSerializer(new Custom(factor: 1))));
        Assert.Equal((22, 11), await ReadAsync(Release(1).UseSerializer(new Custom(factor: 2))));
    }

    [Fact]
    public async Task Changed_converter_of_a_resolver_is_folded_from_the_events()
    {
        await FillAsync(Release(1).UseSerializer(Converting(offset: 0)));

        Assert.Equal((11, 1), await ReadAsync(Release(1).UseSerializer(Converting(offset: 0))));
        Assert.Equal(11, (await ReadAsync(Release(1).UseSerializer(Converting(offset: 1)))).Folded);
    }

    [Fact]
    public async Task Book_with_deleted_events_opens_although_its_snapshots_do_not_name_the_serializer()
    {
        var earlier = Release(1).UseSerializer(new Custom(factor: 1));
        var score = earlier.BuildModel().Aggregate(typeof(Score));
        score.Fold = score.BuiltFold;
        await FillAsync(earlier);
        await TruncateAsync(Release(1));

        Assert.Equal((11, 0), await ReadAsync(Release(1).UseSerializer(new Custom(factor: 1))));
    }

    /// <summary>The numbers are those that 0.6.0 computes. A change would void every [HarmlessChange].</summary>
    [Fact]
    public void Fingerprints_are_those_of_the_previous_release()
    {
        var model = new DaybookBuilder().AddAggregate<PinnedFolds.Sum>().AddAggregate<PinnedFolds.Names>()
            .AddAggregate<PinnedFolds.Tally>().AddAggregate<PinnedFolds.Reflected>().BuildModel();

        Assert.Equal(7989648542399827708, model.Aggregate(typeof(PinnedFolds.Sum)).Fingerprint);
        Assert.Equal(-1671437991707421092, model.Aggregate(typeof(PinnedFolds.Names)).Fingerprint);
        Assert.Equal(7081925392971908050, model.Aggregate(typeof(PinnedFolds.Tally)).Fingerprint);
        Assert.Equal(-5676783564213221933, model.Aggregate(typeof(PinnedFolds.Reflected)).RecordedFingerprint);
    }

    [Fact]
    public async Task First_start_after_an_upgrade_of_daybook_accepts_the_fold_that_it_finds()
    {
        await FillAsync(Release(1));
        await TruncateAsync(Release(1));
        await _book.ForgetUpgradeAsync();

        Assert.Equal((11, 0), await ReadAsync(Release(2)));
        await Assert.ThrowsAsync<DaybookException>(() => ReadAsync(Release(3)));
    }

    [Fact]
    public void Fold_with_reflection_or_without_readable_code_trusts_only_the_snapshots_of_its_build()
    {
        var model = new DaybookBuilder().AddAggregate<PinnedFolds.Sum>().AddAggregate<PinnedFolds.Reflected>().BuildModel();
        var reflected = model.Aggregate(typeof(PinnedFolds.Reflected));
        var trimmed = new FoldSurroundings(model.Codec).Of(model.Aggregate(typeof(PinnedFolds.Sum)), FoldText.None);

        Assert.True(reflected.Trusts(reflected.Fingerprint));
        Assert.False(reflected.Trusts(reflected.RecordedFingerprint));
        Assert.False(reflected.Fold.Matches(reflected.BuiltFold.Within(("another build", true)).Written));
        Assert.Contains($"{typeof(PinnedFolds).Module.ModuleVersionId}", trimmed.Text, StringComparison.Ordinal);
        Assert.False(FoldIdentity.Unknown.Within(trimmed).Matches(0));
    }

    [Fact]
    public void Transaction_takes_a_state_of_its_own_fold_only_and_a_read_takes_the_owners()
    {
        var (old, now) = (Release(1).BuildModel().Aggregate(typeof(Score)), Release(2).BuildModel().Aggregate(typeof(Score)));
        using var encoder = new RecordEncoder();
        SentState.Write(encoder, old, new Score(5));
        SentState.Write(encoder, old, new Score(5));
        SentState.WriteResponse(encoder, old, new Score(5));

        var decoder = new RecordDecoder(encoder.WrittenSpan);
        Assert.Equal(new Score(5), old.Form.Open(SentState.Read(ref decoder, old)));
        Assert.IsType<ForeignState>(SentState.Read(ref decoder, now));
        Assert.Equal(new Score(5), now.Form.Open(SentState.ReadResponse(ref decoder, now)));
    }

    [Fact]
    public void Without_code_only_the_version_counts()
    {
        Assert.Equal(0u, FoldIdentity.IdOf("", 1));
        Assert.Equal(0x53C234E5u, FoldIdentity.IdOf("", 2));
    }

    [Fact]
    public void Attributes_that_are_not_valid_are_refused()
    {
        Assert.Contains("it starts at 1", RefusalOf<Unversioned>(), StringComparison.Ordinal);
        Assert.Contains("'old' in [HarmlessChange]", RefusalOf<Misdeclared>(), StringComparison.Ordinal);

        static string RefusalOf<T>()
            where T : class => Assert.Throws<DaybookException>(() => new DaybookBuilder().AddAggregate<T>().BuildModel()).Message;
    }

    private static DaybookBuilder WithoutFold(DaybookBuilder release)
    {
        release.BuildModel().Aggregate(typeof(Score)).Fold = FoldIdentity.Unknown;
        return release;
    }

    private static JsonEventSerializer Converting(int offset) => new(new DefaultJsonTypeInfoResolver().WithAddedModifier(contract =>
    {
        if (contract.Type == typeof(OldScored))
            contract.Properties[0].CustomConverter = new Offset(offset);
    }));

    private static async Task FillAsync(DaybookBuilder release, int events = 11)
    {
        await using var book = await release.OpenAsync();
        for (var i = 0; i < events; i++)
            await book.Send(new Hit("a"));
    }

    private static async Task TruncateAsync(DaybookBuilder release)
    {
        await using var book = await release.OpenAsync();
        await ReleasedBook.TruncateAsync(book);
    }

    private DaybookBuilder Release(int factor) => _book.Builder().AddHandlers(typeof(Scoring)).AddUpcast<OldScored, Scored>(old =>
    {
        Interlocked.Increment(ref _upcasts);
        return new(old.Hits * factor);
    });

    private async Task<(int Points, int Folded)> ReadAsync(DaybookBuilder release)
    {
        await using var book = await release.OpenAsync(logging: _log);
        _upcasts = 0;
        var points = (await book.ReadAsync<Score>("a")).State!.Points;
        await book.Send(new Add<string>("later", 1)); // is durable after any new snapshot
        return (points, _upcasts);
    }

    private void ExpectLogged(string text) => Assert.Contains(_log.Lines, line => line.Contains(text, StringComparison.Ordinal));

    [EventType("fold.scored.v1")]
    public sealed record OldScored(int Hits);

    [EventType("fold.scored.v2")]
    public sealed record Scored(int Points);

    public sealed record Hit(string Score);

    public sealed record Score(int Points)
    {
        public static Score Create(Scored e) => new(e.Points);

        public Score Apply(Scored e) => new(Points + e.Points);
    }

    [Aggregate("score")]
    public sealed record LabelledScore(int Points, string? Label = null)
    {
        public static LabelledScore Create(Scored e) => new(e.Points);
    }

    [Aggregate("unversioned", Version = 0)]
    public sealed record Unversioned
    {
        public static Unversioned Create(Scored e) => new();
    }

    [HarmlessChange("old", "0123abcd")]
    public sealed record Misdeclared
    {
        public static Misdeclared Create(Scored e) => new();
    }

    private static class Scoring
    {
        public static Decision Handle(Hit c, Score? score) => Decision.Emit(new OldScored(1));
    }

    private sealed class Custom(int factor) : IEventSerializer
    {
        private readonly JsonEventSerializer _json = new();

        public void Serialize(object value, System.Buffers.IBufferWriter<byte> destination) => _json.Serialize(value, destination);

        public object Deserialize(Type type, ReadOnlySpan<byte> data) =>
            _json.Deserialize(type, data) is var read && read is OldScored old ? new OldScored(old.Hits * factor) : read;
    }

    private sealed class Offset(int offset) : JsonConverter<int>
    {
        public override int Read(ref Utf8JsonReader reader, Type typeToConvert, JsonSerializerOptions options) =>
            reader.GetInt32() is var number && number == 12345 ? number + offset : number;

        public override void Write(Utf8JsonWriter writer, int value, JsonSerializerOptions options) => writer.WriteNumberValue(value);
    }
}
