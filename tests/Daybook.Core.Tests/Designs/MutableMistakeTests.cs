using System.Text.Json.Serialization;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Servers;
using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Designs;

public sealed class MutableMistakeTests
{
    [Theory]
    [InlineData(typeof(Aliased), "'Aliased.Current' shares an object")]
    [InlineData(typeof(Indexed), "shares an object")]
    [InlineData(typeof(Boxed), "is a 'Started', but comes back as a 'JsonElement'")]
    [InlineData(typeof(Compared), "Use the default comparer")]
    public async Task State_that_does_not_read_back_gets_one_warning_and_no_snapshot(Type form, string message)
    {
        var log = new LogLines();
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers<>).MakeGenericType(form))
            .Configure(options => options.SnapshotEvery = 1).OpenAsync(logging: log);

        for (var i = 0; i < 3; i++)
            Assert.IsType<Outcome.Accepted>(await book.Send(new Start(1)));

        await Wait.UntilAsync(() => log.Lines.Any(IsWarning), "the warning");
        Assert.Contains(message, Assert.Single(log.Lines, IsWarning), StringComparison.Ordinal);

        static bool IsWarning(string line) => line.Contains("gets no snapshots", StringComparison.Ordinal);
    }

    [Theory]
    [InlineData(typeof(Aliased), "'All' and 'Current'")]
    [InlineData(typeof(Indexed), "'All' and 'ByOwner'")]
    [InlineData(typeof(Viewed), "'_all' and 'View'")]
    [InlineData(typeof(Boxed), "'_all' holds a Started")]
    public void Trimmed_program_fails_a_state_that_its_copy_would_change(Type form, string message)
    {
        var model = new DaybookBuilder().AddHandlers(typeof(Handlers<>).MakeGenericType(form)).BuildModel().Aggregate(form);
        var trimmed = new SerializedStateForm(form, model.Form.Serializer!, isPlainClass: true);

        var error = Assert.Throws<DaybookException>(() => trimmed.Keep(model.FoldOpen(null, new Started("ann"), default)));

        Assert.Contains(message, error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Computing_accessors_shared_immutable_values_and_ignored_members_fold_as_on_one_instance()
    {
        await using var book = await new DaybookBuilder().UseMemory().AddHandlers(typeof(Handlers<Doubled>)).OpenAsync();
        await book.Send(new Start(1));
        await book.Send(new Add(1, [1, 2, 3]));
        var state = (await book.ReadAsync<Doubled>(1)).State!;
        Assert.Equal((12, 3, 6), (state.Total, state.Sets, state.All.Count));
    }

    [Theory]
    [InlineData(typeof(WithoutState), "take the command and then a state")]
    [InlineData(typeof(WithoutKey), "basket")]
    [InlineData(typeof(Untyped), "object[]")]
    [InlineData(typeof(ReturningState), "return a record")]
    public void Faulty_handler_fails_the_start_with_its_remedy(Type handlers, string message) => Assert.Contains(message,
        Assert.Throws<DaybookException>(() => new DaybookBuilder().AddHandlers(handlers).BuildModel()).Message, StringComparison.Ordinal);

    private sealed class Aliased
    {
        public List<Line> All { get; } = [];

        public Line? Current { get; private set; }

        public void Apply(Started e) => All.Add(Current = new(e.Owner));
    }

    private sealed class Indexed
    {
        public List<Line> All { get; } = [];

        public Dictionary<string, Line> ByOwner { get; } = [];

        public void Apply(Started e) => All.Add(ByOwner[e.Owner] = new(e.Owner));
    }

    private sealed class Viewed
    {
        private readonly List<string> _all = [];

        public Viewed() => View = _all.AsReadOnly();

        public IReadOnlyList<string> View { get; }

        public void Apply(Started e) => _all.Add(e.Owner);
    }

    private sealed class Boxed
    {
        private readonly List<object> _all = [];

        public void Apply(Started e) => _all.Add(e);
    }

    private sealed class Compared
    {
        public HashSet<string> All { get; } = new(StringComparer.OrdinalIgnoreCase);

        public void Apply(Started e) => All.Add(e.Owner);
    }

    private sealed class Doubled
    {
        private int _total;

        public int Sets { get; private set; }

        public int Total { get => _total * 2; private set => (_total, Sets) = (value, Sets + 1); }

        public List<Added> All { get; } = [];

        [JsonIgnore]
        public List<object> Uncommitted { get; } = [];

        public void Apply(Started e) => Uncommitted.Add(e);

        public void Apply(Added e)
        {
            Total = _total + e.Count;
            All.AddRange(e, e);
        }
    }

    [DaybookHandler]
    private static class WithoutState
    {
        public static Started Handle(Start c) => new("ann");

        public static Added Handle(Add c, Constructed cart) => new(1);
    }

    private static class WithoutKey
    {
        public static Added Handle(Add c, Constructed basket) => new(1);
    }

    private static class Untyped
    {
        public static object Handle(Add c, Constructed cart) => c.Counts is [] ? Decision.Nothing : new Added(1);
    }

    private static class ReturningState
    {
        public static Decision<Constructed> Handle(Add c, Constructed cart) => Decision.Nothing.Return(cart);
    }
}
