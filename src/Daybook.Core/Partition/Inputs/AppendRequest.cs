using Daybook.Core.Common;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>An append of ready-made events to one stream: no handler; it was decided before it was sent.</summary>
internal abstract class AppendRequest(Target target, ExpectedVersion expected, ulong fingerprint, CommandId id, CommandOptions options)
    : WriteRequest(id, options)
{
    public override ulong Fingerprint => fingerprint;

    public override string Name => CommandFingerprint.Append;

    public override Target First => target;

    public override ExpectedVersion Expected => expected;

    /// <summary>Makes the request for a stream, which may be that of an aggregate.</summary>
    /// <exception cref="LoadNeededException">An event cannot be sealed until something is loaded.</exception>
    public static AppendRequest For(
        BookModel model, StreamId stream, ExpectedVersion expected, ReadOnlySpan<EventData> events, CommandId id, CommandOptions options)
    {
        var fingerprint = CommandFingerprint.Of(stream, events);
        return model.AggregateOf(stream) is { } aggregate
            ? new AggregateAppend(new Target(stream, aggregate, false), expected, Decided(events), fingerprint, id, options)
            : new RawAppend(stream, expected, EventCodec.Encode(model.Codec.Seal(events, stream)), events.Length, fingerprint, id, options);
    }

    /// <summary>How many events it has.</summary>
    public abstract int Count { get; }

    public override void Write(RecordEncoder encoder, EventCodec codec)
    {
        encoder.WriteText(""); // no command
        encoder.WriteText(target.Stream.Value);
        encoder.WriteVarint(Count);
        WriteEvents(encoder, codec);
    }

    protected abstract void WriteEvents(RecordEncoder encoder, EventCodec codec);

    private static Decision Decided(ReadOnlySpan<EventData> events)
    {
        if (events.Length == 1)
            return Decision.Emit(Copy(events[0]));
        var copies = new List<object>(events.Length);
        foreach (var e in events)
            copies.Add(Copy(e));
        return Decision.EmitAll(copies);
    }

    private static EventData Copy(EventData e) => e with { Data = e.Data.ToArray() };

    public override DaybookException Unrecordable(DaybookException why) =>
        new(ErrorCode.InvalidArgument, $"The events cannot be appended to '{target.Stream}': {why.Message}", why);
}

/// <summary>An append to the stream of an aggregate, whose state must take the events.</summary>
internal sealed class AggregateAppend(
    Target target, ExpectedVersion expected, Decision decision, ulong fingerprint, CommandId id, CommandOptions options)
    : AppendRequest(target, expected, fingerprint, id, options)
{
    public override int Count => decision.Count;

    public override Decision Decide(ReadOnlySpan<StreamState> states, CommandContext context) => decision;

    protected override void WriteEvents(RecordEncoder encoder, EventCodec codec)
    {
        var emissions = new List<Emission>();
        decision.CopyTo(emissions);
        foreach (var emission in emissions)
            codec.Write(encoder, emission.Event);
    }
}

/// <summary>
/// An append to a stream of no aggregate, which takes any event. The events are encoded where the request is made, so that the partition
/// only copies them.
/// </summary>
/// <param name="stream">The stream.</param>
/// <param name="expected">The version at which it must be.</param>
/// <param name="events">The events as they are stored; the buffer belongs to the request from now on.</param>
/// <param name="count">How many they are.</param>
/// <param name="fingerprint">Distinguishes it from another command under the same id.</param>
/// <param name="id">The command's id.</param>
/// <param name="options">Causation, correlation and tenant.</param>
internal sealed class RawAppend(
    StreamId stream, ExpectedVersion expected, RecordEncoder events, int count, ulong fingerprint, CommandId id, CommandOptions options)
    : AppendRequest(new Target(stream, null!, false), expected, fingerprint, id, options)
{
    /// <summary>The events as they are stored. They stay until the outcome is known, as another owner may have to record them.</summary>
    public RecordEncoder Events => events;

    public override int Count => count;

    public override bool NeedsState => false;

    public override Decision Decide(ReadOnlySpan<StreamState> states, CommandContext context) =>
        throw new InvalidOperationException("A raw append decides nothing.");

    protected override void WriteEvents(RecordEncoder encoder, EventCodec codec) => encoder.WriteRaw(events.WrittenSpan);

    protected override void OnResponse()
    {
        if (Response is not Outcome.InDoubt)
            EncoderPool.Return(events);
    }
}
