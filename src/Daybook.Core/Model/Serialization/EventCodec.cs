using System.Buffers;
using System.Collections.Frozen;
using System.Text;
using Daybook.Core.Common;
using Daybook.Core.Serialization;

namespace Daybook.Core.Model;

/// <summary>Writes and reads events: the registry of stored names, the serializer,
/// and the upcasts from old event types to new ones.</summary>
internal sealed class EventCodec(
    IEventSerializer serializer, IReadOnlyCollection<EventType> types, IReadOnlyDictionary<Type, UpcastStep> upcasts,
    IReadOnlySet<string> ignored)
{
    private readonly TypeTable<EventType> _byType = new(types.ToDictionary(type => type.Type));
    private readonly FrozenDictionary<string, Type> _byName = types.ToFrozenDictionary(type => type.Name, type => type.Type,
        StringComparer.Ordinal);
    private readonly TypeTable<UpcastStep> _upcasts = new(upcasts);

    public IEventSerializer Serializer => serializer;

    /// <summary>Makes the event that is stored for a scheduled command. Set by a feature while the model is built.</summary>
    public Func<ScheduledCommand, object> Schedule { get; set; } = null!;

    /// <summary>Transforms stored values. Set by a feature while the model is built.</summary>
    public IValueTransform Transform { get; set => (field, Transforms) = (value, value.IsActive); } = null!;

    /// <summary>Whether <see cref="Transform"/> changes any value that is written. If not, writing never calls it.</summary>
    public bool Transforms { get; private set; }

    /// <inheritdoc cref="ReadGuards"/>
    public ReadGuards Guards { get; } = new();

    /// <summary>Which stored names are versions of one event.</summary>
    public EventVersions Versions { get; init; } = EventVersions.None;

    /// <summary>What it was made of, for checks of the code that reads events.</summary>
    public RegisteredEvents Registered { get; init; } = RegisteredEvents.None;

    /// <summary>Which keys belong to tenants. It is here because everything that writes or reads events needs it.</summary>
    public ReservedKeys Reserved { get; init; }

    /// <summary>Whether any upcast reads the <see cref="EventOrigin"/>.</summary>
    public bool UpcastsTakeContext { get; } = upcasts.Values.Any(upcast => upcast.TakesContext);

    public bool IsKnown(string type) => _byName.ContainsKey(type);

    /// <summary>Whether it is proved that no event of a type can be changed.</summary>
    public bool IsImmutable(Type type) => _byType.Find(type) is { IsIdentity: true };

    /// <summary>The stored name of a registered type.</summary>
    public string NameOf(Type type) => _byType[type].Name;

    /// <summary>Whether events of a stored name are skipped by states and projections, as no code knows them any more.</summary>
    public bool IsIgnored(string type) => ignored.Contains(type);

    /// <summary>Whether the state that events of a stored name were emitted to must have a method for them.</summary>
    public bool ChangesState(string type) => _byType[_byName[type]].ChangesState;

    /// <summary>Whether another codec reads the events of some types as this one does.</summary>
    public bool ReadsLike(EventCodec other, Func<Type, bool> which) =>
        _upcasts.Keys.Count == other._upcasts.Keys.Count && _upcasts.Keys.All(type => other._upcasts.Find(type) == _upcasts[type])
        && Named(which).SetEquals(other.Named(which));

    /// <summary>
    /// Takes what a handler emitted. What is folded now is what a restart will fold: the event itself if its stored form is proved to equal
    /// it, else the event read back from its stored form.
    /// </summary>
    /// <exception cref="DaybookException">The value cannot be stored as an event, or not be read back.</exception>
    public EmittedEvent Take(object @event, in EventOrigin origin)
    {
        var taken = Take(@event);
        return taken with { Read = Upcast(taken.Read, origin) };
    }

    /// <summary>Whether the origin of a new event must have its metadata.</summary>
    public bool NeedsMetadata(object @event) =>
        UpcastsTakeContext && ((@event as TaggedEvent)?.Event ?? @event) is var given && (given is EventData || IsUpcast(given.GetType()));

    /// <summary>The type in which states will get a new event whose stream is not known yet. From an upcast that takes a context on, the
    /// declared types count.</summary>
    public Type TypeReadOf(object @event)
    {
        var read = Take(@event).Read;
        return TryUpcast(ref read, default, hasOrigin: false) ? read.GetType() : Registered.VersionsOf(read.GetType()).Last();
    }

    private EmittedEvent Take(object @event)
    {
        if (@event is EventData raw)
            return Take(raw);
        if (@event is TaggedEvent tagged)
            return Take(tagged);
        if (@event is ScheduledCommand scheduled)
            @event = Schedule(scheduled);
        var type = TypeOf(@event);
        if (type.IsIdentity)
            return new(@event, @event, type.ChangesState);
        var stored = Encode(@event);
        return new(stored, ReadBack(type.Type, stored.Data.Span, "could be written but not be read back"), type.ChangesState);
    }

    private EmittedEvent Take(TaggedEvent tagged)
    {
        var taken = Take(tagged.Event);
        return taken with { Written = tagged with { Event = taken.Written } };
    }

    /// <summary>Bytes are taken as they are, if they can be read.</summary>
    private EmittedEvent Take(EventData raw)
    {
        if (raw.ContentType is { } contentType)
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"An event of type '{raw.Type}' has the content type '{contentType}', but the book's serializer reads the events of " +
                "aggregates; leave the content type out, or append it to a stream that does not belong to an aggregate.");
        return TypeOf(raw) is { } type
            ? new(raw, Open(raw), _byType[type].ChangesState)
            : throw new DaybookException(ErrorCode.HandlerFailed,
                $"No event type is registered under the name '{raw.Type}', so no aggregate can read such an event; register its type, or " +
                "append it to a stream that does not belong to an aggregate.");
    }

    /// <summary>The type of an event that was given in bytes; null for one that is not registered.</summary>
    public Type? TypeOf(EventData raw) => _byName.GetValueOrDefault(raw.Type ?? "");

    /// <summary>An event of a registered type that was given in bytes, as its type had it when it was written.</summary>
    /// <exception cref="DaybookException">The bytes cannot be read.</exception>
    public object Open(EventData raw) => ReadBack(_byName[raw.Type], raw.Data.Span, "was given in bytes that cannot be read");

    /// <summary>The stored form of an event.</summary>
    public EventData Encode(object @event)
    {
        if (@event is EventData raw)
            return raw;
        if (@event is ScheduledCommand scheduled)
            @event = Schedule(scheduled);
        var body = new ArrayBufferWriter<byte>();
        var type = TypeOf(@event);
        try
        {
            serializer.Serialize(@event, body);
        }
        catch (Exception e) when (e is not DaybookException)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"An event of type '{type.Type}' cannot be serialized: {ExceptionText.Of(e)}", e);
        }
        if (!type.IsIdentity && (serializer as JsonEventSerializer)?.RuntimeTypes.Loss(@event, type.Type) is { } loss)
            throw new DaybookException(ErrorCode.HandlerFailed, $"An event of type '{type.Type}' would lose data. {loss}");
        return new EventData(type.Name, body.WrittenMemory);
    }

    /// <inheritdoc cref="IValueTransform.Seal"/>
    public object Seal(object @event, StreamId stream) => !Transforms ? @event
        : @event is TaggedEvent tagged ? tagged with { Event = Seal(tagged.Event, stream) } : Transform.Seal(@event, stream);

    /// <inheritdoc cref="Seal(object, StreamId)"/>
    public ReadOnlySpan<EventData> Seal(ReadOnlySpan<EventData> events, StreamId stream)
    {
        if (!Transforms)
            return events;
        var written = new EventData[events.Length];
        for (var i = 0; i < written.Length; i++)
            written[i] = events[i].ContentType is null ? (EventData)Seal(events[i], stream) : events[i];
        return written;
    }

    /// <summary>Ready-made events, as a group holds them. The buffer goes back to the <see cref="EncoderPool"/>.</summary>
    public static RecordEncoder Encode(ReadOnlySpan<EventData> events)
    {
        var encoder = EncoderPool.Take();
        foreach (var e in events)
            Write(encoder, e);
        return encoder;
    }

    private static void Write(RecordEncoder encoder, in EventData raw)
    {
        if (raw.ContentType is { } contentType)
            EventAttributes.Write(encoder, contentType, []);
        var start = StoredEvent.Begin(encoder, raw.Type);
        encoder.WriteRaw(raw.Data.Span);
        StoredEvent.End(encoder, start);
    }

    /// <summary>Reads an event of a group as it was written.</summary>
    public static EventData Read(ref RecordDecoder decoder, out EventAttributes attributes)
    {
        var stored = StoredEvent.Read(ref decoder);
        attributes = stored.Attributes;
        return new EventData(Encoding.UTF8.GetString(stored.Type),
            decoder.Since(stored.BodyStart).ToArray()) { ContentType = attributes.ContentType() };
    }

    /// <summary>Writes one event of a group.</summary>
    public void Write(RecordEncoder encoder, object @event)
    {
        if (@event is TaggedEvent tagged)
        {
            EventAttributes.Write(encoder, null, tagged.Streams);
            @event = tagged.Event;
        }
        if (@event is EventData raw)
        {
            Write(encoder, raw);
            return;
        }
        var place = StoredEvent.Begin(encoder, TypeOf(@event).Name);
        serializer.Serialize(@event, encoder);
        StoredEvent.End(encoder, place);
    }

    /// <summary>Whether readers of all events get what is written to a stream: it is neither a copy nor one of the engine.</summary>
    public bool IsShown(object written, StreamId stream) => written is TaggedEvent tagged
        ? tagged.Streams[0] == stream.Value && IsShown(tagged.Event, stream)
        : !EngineEvents.Has(written is EventData raw ? raw.Type : TypeOf(written).Name);

    /// <summary>Loads what is needed to read events: the keys of their personal data, and the shapes of newer releases.</summary>
    public ValueTask PrepareAsync(IEnumerable<RecordedEvent> events, CancellationToken cancellationToken) =>
        Guards.IsFollowing ? PrepareSharedAsync(events, cancellationToken) : Transform.PrepareAsync(events, cancellationToken);

    /// <inheritdoc cref="PrepareAsync(IEnumerable{RecordedEvent}, CancellationToken)"/>
    public ValueTask PrepareAsync(RecordedEvent recorded, CancellationToken cancellationToken) =>
        Guards.IsFollowing ? PrepareSharedAsync([recorded], cancellationToken) : Transform.PrepareAsync(recorded, cancellationToken);

    private async ValueTask PrepareSharedAsync(IEnumerable<RecordedEvent> events, CancellationToken cancellationToken)
    {
        await Transform.PrepareAsync(events, cancellationToken).ConfigureAwait(false);
        await Guards.PrepareAsync(events, Transform, cancellationToken).ConfigureAwait(false);
    }

    /// <summary>Reads a body back and brings it up to date.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.UnknownType"/> for a name that is not registered, or a value of a newer
    /// release that this one would misread.</exception>
    public object Read(RecordedEvent recorded) =>
        Upcast(ReadWithoutUpcasts(recorded.Type, recorded.Data.Span), UpcastsTakeContext ? EventOrigin.Of(recorded) : default);

    /// <inheritdoc cref="Read(RecordedEvent)"/>
    public object Read(in EventData stored, in EventOrigin origin) => Upcast(ReadWithoutUpcasts(stored.Type, stored.Data.Span), origin);

    /// <summary>Reads a body as the type that has written it, which suits the engine's own events.</summary>
    /// <inheritdoc cref="Read(RecordedEvent)" path="/exception"/>
    public object ReadWithoutUpcasts(string type, ReadOnlySpan<byte> data) =>
        _byName.TryGetValue(type, out var clr)
            ? Guards.GuardedEvent(type) is { } guarded ? ReadGuarded(guarded, Transform.Open(clr, data)) : Deserialize(clr, data)
            : throw new DaybookException(ErrorCode.UnknownType,
                $"No event type is registered under the name '{type}'. {Cure}");

    private object ReadGuarded(TypeShape type, ReadOnlySpan<byte> body)
    {
        var guard = type.Guard;
        if (guard?.WhyUnreadable(body) is { } why)
            throw new DaybookException(ErrorCode.UnknownType, why);
        var value = DeserializeOpen(type.Type, body);
        return type.IsOfCustomSerializer && body is not [(byte)'{', ..]
            && guard?.WhyUnreadable(body, value, () => Encode(value).Data.ToArray()) is { } loss
                ? throw new DaybookException(ErrorCode.UnknownType, loss)
                : value;
    }

    /// <summary>What to do about an event whose stored name is not registered.</summary>
    public const string Cure = "Register the type (AddEvent<T>, or AddHandlersFrom<T> for its assembly) or an upcast from it " +
        "(AddUpcast<TOld, TNew>); a class that was renamed or moved must keep the name in its [EventType]. Call Ignore(name) if no state " +
        "and no projection needs these events any more.";

    private HashSet<(string, Type)> Named(Func<Type, bool> which) =>
        [.. _byName.Where(named => which(named.Value)).Select(named => (named.Key, named.Value))];

    /// <summary>Reads a stored body, without upcasts.</summary>
    public object Deserialize(Type type, ReadOnlySpan<byte> data) => DeserializeOpen(type, Transform.Open(type, data));

    private object DeserializeOpen(Type type, ReadOnlySpan<byte> body) => serializer.Deserialize(type, body)
        ?? throw new DaybookException(ErrorCode.Corrupted, $"The serializer returned null for an event of type '{type}'.");

    private object ReadBack(Type type, ReadOnlySpan<byte> data, string how)
    {
        try
        {
            return Deserialize(type, data);
        }
        catch (Exception e)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"An event of type '{type}' {how}, so it is not recorded: {ExceptionText.Of(e)}", e);
        }
    }

    private EventType TypeOf(object @event) =>
        _byType.Find(@event.GetType())
            ?? throw new DaybookException(ErrorCode.UnknownType,
                $"The type '{@event.GetType()}' is not a registered event type; give it an [EventType] name and register it " +
                "(AddEvent<T>, or AddHandlersFrom<T> for its assembly).");

    /// <summary>Whether an upcast starts at a type.</summary>
    public bool IsUpcast(Type type) => _upcasts.Find(type) is not null;

    /// <summary>Follows the upcasts; one from a type to itself is applied once and ends the chain.</summary>
    public object Upcast(object @event, in EventOrigin origin)
    {
        TryUpcast(ref @event, origin, hasOrigin: true);
        return @event;
    }

    /// <returns>False if it has stopped before an upcast that needs the origin.</returns>
    private bool TryUpcast(ref object @event, in EventOrigin origin, bool hasOrigin)
    {
        for (var rounds = 0; _upcasts.Find(@event.GetType()) is { } upcast; rounds++)
        {
            if (rounds > _upcasts.Keys.Count)
                throw new DaybookException(ErrorCode.InvalidArgument, $"The upcasts from '{@event.GetType()}' form a cycle.");
            if (upcast.TakesContext && !hasOrigin)
                return false;
            var type = @event.GetType();
            @event = upcast.Run(@event, origin.Context)
                ?? throw new DaybookException(ErrorCode.HandlerFailed, $"The upcast from '{type}' returned null.");
            if (@event.GetType() == type)
                break;
        }
        return true;
    }
}
