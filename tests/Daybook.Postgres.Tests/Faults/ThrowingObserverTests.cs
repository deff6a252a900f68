using System.Diagnostics;
using System.Diagnostics.Metrics;
using Daybook.Diagnostics;
using Daybook.Postgres.Tests.Books;
using Daybook.Postgres.Tests.Pooling;
using Daybook.Postgres.Tests.Store;
using Daybook.Postgres.Tests.Support;
using Daybook.Servers;
using Daybook.Servers.Debian;

namespace Daybook.Postgres.Tests.Faults;

/// <summary>Listeners reach all books of the process, so these tests run alone.</summary>
[CollectionDefinition(nameof(ProcessListeners), DisableParallelization = true)]
public sealed class ProcessListeners : ICollectionFixture<SharedPostgres>;

[Collection(nameof(ProcessListeners)), Integration]
public sealed class ThrowingObserverTests(SharedPostgres postgres)
{
    private int _thrown;

    [SkippableTheory(typeof(MissingToolException)), InlineData("sample"), InlineData("start"), InlineData("stop")]
    public async Task Book_works_with_a_logger_and_listeners_that_always_throw(string stage)
    {
        using var traces = Listen("Daybook", stage);
        using var metrics = new MeterListener();
        metrics.InstrumentPublished = (instrument, listener) =>
        {
            if (instrument.Meter.Name == "Daybook")
                listener.EnableMeasurementEvents(instrument);
        };
        metrics.SetMeasurementEventCallback<double>((_, _, _, _) => Throws(true));
        metrics.SetMeasurementEventCallback<long>((_, _, _, _) => Throws(true));
        metrics.Start();
        var log = new ThrowingLog();
        await using var book = await new DaybookBuilder().UsePostgres(OpenedParts.OptionsFor(await postgres.DatabaseAsync())).WithTalks()
            .AddReaction<ConnectionCountTests.Thanking>().OpenAsync(logging: log);

        var said = Assert.IsType<Outcome.Accepted>(await book.SendAsync(new Speak("a", "words"), new CommandId(Guid.NewGuid())));
        await book.Projections.WaitForAsync("reaction:thanking", said.Position);

        Assert.Equal(2, await book.SpeakAsync());
        Assert.True(log.WasCalled && _thrown > 0);
    }

    [Theory, InlineData("source"), InlineData("sample"), InlineData("start"), InlineData("stop")]
    public async Task Listener_that_throws_leaves_the_trace_of_the_caller_current(string stage)
    {
        using var traces = Listen(stage, stage);
        using var caller = new Activity("caller").Start();

        var within = await new SpanPlan(new(stage), "work", ActivityKind.Internal).RunAsync(_ => ValueTask.FromResult(Activity.Current));

        Assert.Equal((1, caller), (_thrown, Activity.Current));
        Assert.Same(caller, stage == "stop" ? within?.Parent : within);
    }

    [Fact]
    public void Listener_that_throws_at_a_new_instrument_only_disables_it()
    {
        using var metrics = new MeterListener { InstrumentPublished = (instrument, _) => Throws(instrument.Name == "unwelcome") };
        metrics.Start();

        var counter = new SafeMeter(nameof(ThrowingObserverTests)).CreateCounter<long>("unwelcome");
        counter.Record(1);

        Assert.Equal((1, false), (_thrown, counter.Enabled));
    }

    private bool Throws(bool isDue) => isDue ? throw new InvalidOperationException($"Failure {Interlocked.Increment(ref _thrown)}") : false;

    private ActivityListener Listen(string name, string stage)
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == name && !Throws(stage == "source"),
            Sample = (ref _) => Throws(stage == "sample") ? default : ActivitySamplingResult.AllData,
            ActivityStarted = _ => Throws(stage == "start"),
            ActivityStopped = _ => Throws(stage == "stop"),
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }
}
