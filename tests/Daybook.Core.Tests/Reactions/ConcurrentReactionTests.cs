using Daybook.Core.Tests.Engine;
using Daybook.Core.Tests.Tags;
using Daybook.Projections;
using Daybook.Reactions;
using Daybook.Testing.Compliance;
using Daybook.Testing.Projections;

namespace Daybook.Core.Tests.Reactions;

public sealed class ConcurrentReactionTests
{
    private readonly Script _script = new() { Concurrency = 2 };

    [Fact]
    public void Streams_stay_in_order_within_the_limit_and_a_seed_replays_the_run()
    {
        for (var seed = 1; seed <= Tier.Size(2, soak: 200); seed++)
            Assert.Equal(RandomRun(seed), RandomRun(seed));
    }

    [Theory, InlineData(true), InlineData(false)]
    public void Failing_or_slow_stream_delays_no_other_and_holds_back_progress(bool fails)
    {
        var isHealed = false;
        _script.React = async (context, token) =>
        {
            if (context.Recorded.Stream.Value == "x" && !isHealed)
                await (fails ? Task.FromException(new IOException()) : _script.PassAsync(100, token));
        };
        ScriptedHost.Run(_script, async host =>
        {
            var events = host.Append($"axx{string.Concat(Enumerable.Repeat("abc", 100))}");
            await host.StartAsync();
            var waiting = host.PassedAsync(events[^1]);
            await _script.PassAsync(60);

            Assert.Equal((301, events[1].Offset, 1L), (_script.Handled.Count, host.Status.Checkpoint, host.Progress.Advances.Max()));
            Assert.Equal((false, fails), (waiting.IsCompleted, host.Status.IsOverdue));
            isHealed = true;
            await waiting;
            Assert.Equal((303, 0L, null), (_script.Handled.Count, host.Status.Lag, host.Status.Error));
        });
    }

    [Fact]
    public void Parked_event_stops_only_its_stream_and_a_restart_continues_from_it()
    {
        _script.FailWith(context => context.Recorded.Stream.Value == "x" ? new InvalidOperationException() : null);
        ScriptedHost.Run(_script, async host =>
        {
            var events = host.Append("axbxa");
            await host.StartAsync();
            Assert.Equal(ErrorCode.PoisonEvent, (await host.HaltedAsync(events[2])).Code);
            await _script.PassAsync(1);
            Assert.Equal((ProjectionState.Parked, events[1]), (host.Status.State, host.Status.ParkedAt?.Position));
            Assert.Equal([0, 2, 4], HandledOffsets());

            _script.FailWith(_ => null);
            _script.Handled.Clear();
            await host.StartAsync();
            await host.PassedAsync(events[4]);
            Assert.Equal([1, 2, 3, 4], HandledOffsets());
        });
    }

    [Fact]
    public void Reading_stops_while_the_window_is_full()
    {
        _script.FailWith(context => context.Recorded is { Stream.Value: "x", Version.Value: 1 } ? new InvalidOperationException() : null);
        ScriptedHost.Run(_script, async host =>
        {
            var parked = host.Append("x")[0];
            host.Feed.Append("x", [.. Enumerable.Repeat(new Added(1), ReactionWindow.Limit - 2)]);
            var events = host.Append("axb");
            await host.StartAsync();
            await _script.PassAsync(1);

            Assert.Equal(events[0], Assert.Single(_script.Handled).Position);
            Assert.Contains("No more events are read", host.Status.Error, StringComparison.Ordinal);
            host.Skip(parked);
            await host.PassedAsync(events[2]);
            Assert.Equal(ReactionWindow.Limit + 1, _script.Handled.Count);
        });
    }

    [Theory, InlineData(false), InlineData(true)]
    public void Failures_of_the_feed_and_of_recording_progress_repeat_no_event(bool wasRecorded) => ScriptedHost.Run(_script, async host =>
    {
        _script.React = (context, token) => _script.PassAsync(context.Recorded.Stream.Value == "x" ? 100 : 0.001, token);
        (wasRecorded ? host.Progress.AfterAdvance : host.Progress.BeforeAdvance).Enqueue(new IOException("no connection"));
        host.Append("axb");
        await host.StartAsync();
        await _script.PassAsync(1);
        host.Feed.FailWith(new IOException("no bookie"));
        await _script.PassAsync(1);
        host.Feed.FailWith(null);
        await host.PassedAsync(host.Append("c")[0]);

        Assert.Equal((4, 4, 4L), (_script.Calls.Count, _script.Handled.Count, host.Progress.Advances[^1]));
    });

    [Fact]
    public void F2_overtaken_owner_stops_and_cancels_its_attempts() => ScriptedHost.Run(_script, async host =>
    {
        _script.React = (context, token) => _script.PassAsync(context.Recorded.Stream.Value == "x" ? 100 : 2, token);
        var events = host.Append("ax");
        await host.StartAsync();
        await _script.PassAsync(1);
        await host.Progress.StartAsync(default, new Epoch(2), default);

        Assert.Equal(ErrorCode.NotOwner, (await host.HaltedAsync(events[0])).Code);
        host.Append("b");
        await _script.PassAsync(200);
        Assert.Equal((ProjectionState.Stopped, default), (host.Status.State, host.Status.Checkpoint));
        Assert.Equal([0], HandledOffsets());
    });

    [Fact]
    public void Event_that_cannot_be_decoded_parks_the_partition_once_earlier_events_are_done() => ScriptedHost.Run(_script, async host =>
    {
        host.Decoder = new Decoding(recorded => recorded.Stream.Value == "x" ? null : MemoryEventFeed.Decoder.Decode(recorded));
        _script.React = (_, token) => _script.PassAsync(1, token);
        var events = host.Append("axb");
        await host.StartAsync();
        await host.PassedAsync(events[0]);

        Assert.Equal(ErrorCode.PoisonEvent, (await host.HaltedAsync(events[2])).Code);
        host.Skip(events[1]);
        await host.PassedAsync(events[2]);
        Assert.Equal(("0#1 2#1", 1), (_script.Attempts, host.Status.Skipped));
    });

    [Fact]
    public void Event_that_has_waited_is_decoded_again_so_that_forgotten_data_is_gone() => ScriptedHost.Run(_script, async host =>
    {
        host.Decoder = new Decoding(_ => new Added(1, _script.Calls.Count == 0 ? "Ada" : "forgotten"));
        _script.FailWith(_ => _script.Calls.Count == 1 ? new IOException() : null);
        var events = host.Append("aa");
        await host.StartAsync();
        await host.PassedAsync(events[1]);

        Assert.Equal(["Ada", "forgotten", "forgotten"], _script.Calls.Select(call => ((Added)call.Context.Event).Keys[0]));
    });

    [Fact]
    public void Replay_of_a_dead_letter_waits_for_the_call_of_its_stream()
    {
        var script = new Script { Concurrency = 4, Retry = new() { Then = GiveUp.DeadLetter } };
        script.FailWith(_ => new InvalidOperationException());
        ScriptedBook.Run(script, async book =>
        {
            await book.PassedAsync(await book.OpenWalletAsync("a"));
            script.React = (context, token) => script.PassAsync(context.Event is Changed ? 10 : 1, token);
            await book.Book.SendAsync(new Change("a", ScriptedBook.Trigger), new CommandId(script.Scheduler.NewId()));
            await script.PassAsync(1);
            await book.Book.DeadLetters.ReplayAsync("scripted", new StreamId("wallet/a"), new StreamVersion(1));
        });

        Assert.Equal([2, 1], script.Handled.Select(handled => handled.Version.Value));
    }

    [Theory, InlineData(1), InlineData(2), InlineData(3)]
    public void Tagged_events_stay_in_order_in_each_of_their_streams(int seed)
    {
        var (script, random) = (new Script(seed) { Concurrency = 4 }, new Random(seed));
        script.React = async (_, token) =>
        {
            await script.PassAsync(random.Next(1, 20), token);
            if (random.Next(8) == 0)
                throw new IOException();
        };
        ScriptedBook.Run(script, async book =>
        {
            for (var course = 0; course < 10; course++)
                await SendAsync(new DefineCourse($"c{course}", 100));
            for (var i = 0; i < 40; i++)
                await SendAsync(new Subscribe($"c{random.Next(10)}", $"s{random.Next(10)}"));
            await book.PassedAsync(await book.OpenWalletAsync("last"));

            ValueTask<Outcome> SendAsync<T>(T command)
                where T : notnull => book.Book.SendAsync(command, new CommandId(script.Scheduler.NewId()));
        }, builder => builder.AddHandlers(typeof(CourseHandlers)).AddReaction<Scripted>());

        var offsets = script.Handled.ConvertAll(handled => handled.Position.Offset);
        Assert.NotEqual(offsets.Order(), offsets);
        var streams = script.Handled.SelectMany(handled => handled.Tags ?? [], (handled, tag) => (tag, handled.Position.Offset))
            .GroupBy(each => each.tag, each => each.Offset).ToList();
        Assert.Contains(streams, stream => stream.Key.StartsWith("student/", StringComparison.Ordinal) && stream.Count() > 2);
        Assert.All(streams, stream => Assert.Equal(stream.Order(), stream));
    }

    private static ulong RandomRun(int seed)
    {
        var (script, random) = (new Script(seed) { Concurrency = 4 }, new Random(seed));
        var (busy, mostBusy) = (new HashSet<StreamId>(), 0);
        script.React = async (context, token) =>
        {
            Assert.True(busy.Add(context.Recorded.Stream));
            mostBusy = Math.Max(mostBusy, busy.Count);
            await script.PassAsync(random.Next(1, 20) / 1000.0, token);
            busy.Remove(context.Recorded.Stream);
            if (random.Next(8) == 0)
                throw new IOException();
        };
        ScriptedHost.Run(script, async host =>
        {
            var events = host.Append(new string(random.GetItems<char>("abcdefghijkl", 200)));
            await host.StartAsync();
            for (var i = 9; i < events.Length; i += 10)
            {
                await host.PassedAsync(events[i]);
                Assert.Equal(i + 1, script.Handled.Count(handled => handled.Position.Offset <= events[i].Offset));
            }
        });
        Assert.Equal(4, mostBusy);
        Assert.All(script.Handled.GroupBy(handled => handled.Stream, handled => (int)handled.Version.Value),
            versions => Assert.Equal(Enumerable.Range(1, versions.Count()), versions));
        return script.Scheduler.Trace;
    }

    private long[] HandledOffsets() => [.. _script.Handled.Select(handled => handled.Position.Offset.Value).Order()];

    private sealed class Decoding(Func<RecordedEvent, object?> decode) : IEventDecoder
    {
        public object? Decode(RecordedEvent recorded) => decode(recorded);
    }
}
