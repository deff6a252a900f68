using System.Buffers;
using System.Collections.Immutable;
using System.Reflection;
using System.Text;
using System.Text.Json.Nodes;
using Daybook.Core.Model;
using Daybook.Core.Serialization;
using Daybook.Core.Tests.Engine;

namespace Daybook.Core.Tests.Upgrading;

/// <summary>Snapshots that are all that is left of a state stay usable in later releases and other processes.</summary>
public sealed class OldSnapshotTests
{
    /// <summary>The numbers are those that the two releases compute. The preview's holds the version of .NET for generic members.</summary>
    [Theory]
    [InlineData(typeof(Cell), 6044730885473526128, -1768829231771711255)]
    [InlineData(typeof(Team), 1804086882708614789, 3039491761633871858)]
    [InlineData(typeof(Mixed), -5708724305064874766, -4110241393404529198)]
    public void Fingerprints_are_those_in_released_snapshots(Type state, long preview, long present) =>
        Assert.Equal((preview, present), (StateFingerprint.OfPreview(state), StateFingerprint.Of(state)));

    [Theory]
    [InlineData(typeof(Sets), """{"set":[3,1,2],"byKey":{"b":[5,4],"a":[]},"list":[[9,8],[7]],"all":[2,3,1]}""", false, true)]
    [InlineData(typeof(Sets), """{"set":[1,1,2],"byKey":{},"list":[],"all":[1,2]}""", true, false)]
    [InlineData(typeof(Sets), """{"set":[1],"byKey":{},"list":[],"all":[1,2]}""", false, false)]
    [InlineData(typeof(Sets), """{"set":[1],"byKey":{},"list":[],"all":[1],"gone":1}""", true, false)]
    [InlineData(typeof(Sets), """{"set":[1],"list":[],"all":[1]}""", true, false)]
    [InlineData(typeof(Sorting), """{"values":[2,1]}""", true, false)]
    [InlineData(typeof(Cells), """{"all":[{"sum":1,"gone":2}]}""", true, false)]
    [InlineData(typeof(Team), """{"members":["a"],"first":"b"}""", true, true)]
    [InlineData(typeof(Team), """{"members":["a"],"first":"b"}""", false, false)]
    [InlineData(typeof(Teams), """{"all":[{"members":["a"],"first":"b"}],"byName":{"x":{"members":["c"],"first":"d"}}}""", true, true)]
    [InlineData(typeof(Ordered), """{"values":[2,1]}""", false, true)]
    [InlineData(typeof(Ordered), """{"values":[1,1]}""", true, false)]
    public void Snapshot_is_faithful_in_any_order_of_its_sets_unless_something_is_lost(
        Type state, string json, bool hasSameProperties, bool isFaithful) =>
        Assert.Equal(isFaithful,
            new StateForm(state, new JsonEventSerializer()).IsFaithful(Encoding.UTF8.GetBytes(json), hasSameProperties));

    [Fact]
    public async Task Truncated_state_with_a_set_is_read_from_a_snapshot_of_the_preview()
    {
        var released = new ReleasedBook(builder =>
            builder.AddHandlers(typeof(PreviewModelTests.Handlers<Team>)).Configure(o => o.Partitions = 1));
        var preview = released.Builder().UseSerializer(new OtherProcess());
        var team = preview.BuildModel().Aggregate(typeof(Team));
        team.Fold = FoldIdentity.Unknown;
        typeof(AggregateModel)
            .GetField($"<{nameof(team.ShapeFingerprint)}>k__BackingField", BindingFlags.NonPublic | BindingFlags.Instance)!
            .SetValue(team, team.PreviewFingerprint);
        await using (var old = await preview.OpenAsync())
        {
            foreach (var name in "abcdef")
                await old.Send(new PreviewModelTests.Do<Team>("t", new Named($"{name}")));
            await ReleasedBook.TruncateAsync(old);
        }

        await using var book = await released.OpenAsync();

        Assert.Equal("abcdef", string.Concat((await book.ReadAsync<Team>("t")).State!.Members.Order(StringComparer.Ordinal)));
    }

    public sealed record Team(ImmutableHashSet<string> Members)
    {
        public string First => Members.First();

        public static Team Create(Named e) => new([e.Name]);

        public Team Apply(Named e) => new(Members.Add(e.Name));
    }

    public sealed record Mixed(Cell Cell, DayOfWeek Day, decimal? Limit, string[] Names, DateTimeOffset At);

    public sealed record Sets(
        ImmutableHashSet<int> Set, ImmutableDictionary<string, ImmutableHashSet<int>> ByKey, List<ImmutableHashSet<int>> List)
    {
        public IEnumerable<int> All => Set;
    }

    public sealed record Sorting(List<int> Values)
    {
        public List<int> Values { get; } = [.. Values.Order()];
    }

    public sealed record Teams(List<Team> All, Dictionary<string, Team> ByName);

    public sealed record Ordered(ImmutableSortedSet<int> Values);

    public sealed record Cells(List<Cell> All);

    /// <summary>Writes a team as a process would that enumerates its set the other way round.</summary>
    private sealed class OtherProcess : IEventSerializer
    {
        private readonly JsonEventSerializer _json = new();

        public void Serialize(object value, IBufferWriter<byte> destination)
        {
            if (value is not Team team)
            {
                _json.Serialize(value, destination);
                return;
            }
            var members = team.Members.Reverse().ToArray();
            var json = new JsonObject { ["members"] = new JsonArray([.. members.Select(name => (JsonNode)name)]), ["first"] = members[0] };
            destination.Write(Encoding.UTF8.GetBytes(json.ToJsonString()));
        }

        public object Deserialize(Type type, ReadOnlySpan<byte> data) => _json.Deserialize(type, data);
    }
}
