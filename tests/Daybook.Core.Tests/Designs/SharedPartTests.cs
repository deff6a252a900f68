using System.Collections.ObjectModel;
using System.Text.Json.Serialization;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using static Daybook.Core.Tests.Designs.Carts;

namespace Daybook.Core.Tests.Designs;

/// <summary>States with parts that a copy or a snapshot must not separate.</summary>
public sealed class SharedPartTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _coordinator = new();

    [Fact]
    public async Task Static_instance_that_the_fold_only_reads_is_shared()
    {
        await using var book = await Builder<Reading>().OpenAsync();
        await book.Send(new Start(1));
        await book.Send(new Add(1, [6, 7]));

        Assert.Same(Limits.Default, (await book.ReadAsync<Reading>(1)).State!.Limits);
    }

    [Fact]
    public void Unverified_snapshot_is_not_read_as_a_mutable_static_instance()
    {
        var form = Builder<Reading>().BuildModel().Aggregate(typeof(Reading)).Form;

        var read = (Reading)form.Open(form.ReadKept("""{"limits":{"most":10}}"""u8.ToArray(), isVerified: false))!;

        Assert.NotSame(Limits.Default, read.Limits);
    }

    [Fact]
    public async Task Ignored_view_of_a_list_shows_it_after_a_restart()
    {
        await using (var first = await Builder<Viewing>().OpenAsync())
        {
            await first.Send(new Start(1));
            await first.Send(new Add(1, [6, 7]));
        }
        await using var book = await Builder<Viewing>().OpenAsync();

        Assert.Equal([6, 7], (await book.ReadAsync<Viewing>(1)).State!.View);
    }

    private DaybookBuilder Builder<TCart>()
        where TCart : class => new DaybookBuilder().UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_coordinator))
        .AddHandlers(typeof(Handlers<TCart>)).Configure(options => options.SnapshotEvery = 1);

    private sealed class Limits
    {
        public static readonly Limits Default = new();

        [JsonConstructor]
        private Limits()
        {
        }

        public int Most { get; set; } = 10;
    }

    private sealed class Reading
    {
        public Limits Limits { get; set; } = Limits.Default;

        public int Left { get; set; }

        public void Apply(Started e) => Left = Limits.Most;

        public void Apply(Added e) => Left -= e.Count;
    }

    private sealed class Viewing
    {
        private readonly List<int> _counts = [];

        public Viewing() => View = _counts.AsReadOnly();

        [JsonIgnore]
        public ReadOnlyCollection<int> View { get; }

        public void Apply(Started e) => _counts.Clear();

        public void Apply(Added e) => _counts.Add(e.Count);
    }
}
