using System.Reflection;
using Daybook.Embedded;

namespace Daybook.Deploys.Tests.Libraries;

/// <summary>An application with one aggregate, which sums up a number that it computes from each event.</summary>
/// <param name="Number">The expression for that number. The event is <c>e</c>.</param>
/// <param name="Types">Further declarations.</param>
internal sealed record Counting(string Number, string Types = "")
{
    public const string Noda = "[property: NodaTimeDefaultJsonConverter]";

    /// <summary>The type of the member <c>Value</c>, which the event and the state have.</summary>
    public string Member { get; init; } = "int";

    /// <summary>The expression for that member.</summary>
    public string Value { get; init; } = "1";

    /// <summary>Statements that run before the book opens. They can use its builder, <c>book</c>.</summary>
    public string Startup { get; init; } = "";

    public CompiledCode[] Libraries { get; init; } = [];

    public static DaybookBuilder BuilderOf(Assembly application) =>
        (DaybookBuilder)application.GetType("Handlers")!.GetMethod("Start")!.Invoke(null, [new DaybookBuilder()])!;

    public CompiledCode Compile() => new("counting", $$"""
        using Ardalis.SmartEnum; using NodaTime; using NodaTime.Serialization.SystemTextJson; using NodaTime.Text;
        [EventType("counted")] public sealed record Counted({{Member}} Value);
        public sealed record Count(string Total);
        public sealed record Total(long Sum, {{Member}} Value)
        {
            public static Total Create(Counted e) => new({{Number}}, e.Value);
            public Total Apply(Counted e) => new(Sum + Create(e).Sum, e.Value);
        }
        public static class Handlers
        {
            public static Decision<long> Handle(Count c, Total? total) => Decision.Emit(new Counted({{Value}})).Return(total?.Sum ?? 0);
            public static DaybookBuilder Start(DaybookBuilder book) { {{Startup}} return book.AddHandlers(typeof(Handlers)); }
        }
        {{Types}}
        """, Libraries);

    /// <summary>Starts the application, and records four events and a snapshot.</summary>
    public async Task<Run> RunAsync(TemporaryFolder folder)
    {
        var log = new LogLines();
        var sums = new List<long>();
        await using var book = await BuilderOf(Compile().Load()).UseEmbedded(folder.Path)
            .Configure(options => options.Partitions = 1).Configure(options => options.SnapshotEvery = 2).OpenAsync(logging: log);
        for (var i = 0; i < 4; i++)
        {
            var outcome = await book.SendAsync("Count", """{"total":"a"}"""u8.ToArray().AsMemory(), new CommandId(Guid.NewGuid()));
            sums.Add((long)Assert.IsType<Outcome.Accepted>(outcome).Result!);
        }
        return new(sums[0], string.Join('\n', log.Lines));
    }

    /// <param name="Sum">The sum that the application found when it started.</param>
    /// <param name="Log">What it logged.</param>
    internal sealed record Run(long Sum, string Log)
    {
        public void Expect(long sum, bool isRebuilt)
        {
            Assert.Equal(sum, Sum);
            Assert.True(isRebuilt == Log.Contains("total/a was rebuilt", StringComparison.Ordinal), Log);
            Assert.DoesNotContain("cannot be compared", Log, StringComparison.Ordinal);
        }
    }
}
