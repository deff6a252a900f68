using System.Collections.Frozen;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>Encrypts the personal members of events before they are recorded, and decrypts them when events are read.</summary>
/// <param name="codec">The codec whose transform it is.</param>
/// <param name="types">The event types that have any.</param>
/// <param name="keys">The keys of their subjects; null in a book without a key store.</param>
internal sealed class PersonalEvents(EventCodec codec, IEnumerable<PersonalType> types, SubjectKeyRing? keys) : IValueTransform
{
    private readonly FrozenDictionary<Type, PersonalType> _types = types.ToFrozenDictionary(type => type.Type);
    private readonly MemberCipher _cipher = new(keys);

    public SubjectKeyRing? Keys => keys;

    /// <summary>Whose data the states in memory have.</summary>
    public StateSubjects States { get; } = new(keys);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the book has no key store.</exception>
    public SubjectKeyRing RequiredKeys => keys ?? throw new DaybookException(ErrorCode.InvalidArgument,
        "The book has no store for the keys of data subjects; choose one with UseSubjectKeys.");

    public IReadOnlyCollection<PersonalType> Types => _types.Values;

    /// <summary>Protects the personal data that is stored outside events; null in a book that has none.</summary>
    public PersonalValues? Values { get; init; }

    /// <summary>The marked members that cannot be protected.</summary>
    public IReadOnlyList<ExposedMember> Exposed { get; init; } = [];

    public bool IsActive => _types.Count > 0 || Values is not null;

    /// <summary>Refuses a book that could not write its events.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: events have personal data,
    /// and there is no place for keys.</exception>
    public void CheckKeys()
    {
        if (IsActive && keys is null)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Events of type '{Types.First().Type}' have personal data, and the book has no store for the keys of data subjects; " +
                "choose one with UseSubjectKeys.");
    }

    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    /// <exception cref="ForgottenSubjectException">The event has data about somebody who was forgotten.</exception>
    public object Seal(object @event, StreamId stream)
    {
        if ((@event is EventData raw ? codec.TypeOf(raw) : @event.GetType()) is not { } type || !_types.TryGetValue(type, out var personal))
            return @event;
        var value = @event is EventData stored ? codec.Open(stored) : @event;
        var encoded = codec.Encode(value);
        return encoded with { Data = _cipher.Seal(personal, value, encoded.Data, stream) };
    }

    /// <remarks>The other events of a timer's stream show whom its marked members are about.</remarks>
    public void SealCommands(in DecidedCommand decided, List<NewTimer> timers)
    {
        if (Values is null || !timers.Exists(timer => Values.Commands.ContainsKey(timer.Command.GetType())))
            return;
        var texts = new TimerTexts(this, codec.Serializer, decided);
        foreach (var timer in timers)
        {
            var events = timer.Events;
            var subject = PersonalOutcomes.SubjectOf(PersonalOutcomes.SealedEvents(events), timer.Stream);
            var stored = (CommandScheduled)codec.Open((EventData)events[timer.Index]);
            if (Values.SealTimer(timer.Command, stored.Body, subject, texts.SubjectOf) is var body && body != stored.Body)
                events[timer.Index] = codec.Encode(stored with { Body = body });
        }
    }

    public void Folded(AggregateModel model, StreamId stream, object? before, object? after, object written)
    {
        if (after is not null)
            States.Folded(model, stream, before, after, ((written as TaggedEvent)?.Event ?? written) as EventData?);
    }

    public object? SealOutcome(in DecidedCommand decided) => PersonalOutcomes.Seal(this, decided);

    public bool IsSealed(ReadOnlySpan<byte> json, bool orInside = false) => orInside ? SealedBody.IndexIn(json) >= 0 : SealedBody.Is(json);

    public bool DependsOnOthers(RecordedEvent recorded) => SealedBody.IsAboutOthers(recorded.Stream.Value, recorded.Data.Span);

    public ReadOnlySpan<byte> Open(Type type, ReadOnlySpan<byte> body) =>
        SealedBody.Is(body) ? _cipher.Open(codec.NameOf(type), _types.GetValueOrDefault(type), body) : body;

    public ValueTask<Outcome> OpenAsync(Outcome recorded, CancellationToken cancellationToken) =>
        Values?.OpenAsync(recorded, cancellationToken) ?? new(recorded);

    public string? SealReceipt(in DecidedCommand decided, RequestReceipt receipt) => PersonalReceipts.Seal(this, decided, receipt);

    public ValueTask<string> OpenReceiptAsync(string recorded, CancellationToken cancellationToken) =>
        PersonalReceipts.OpenAsync(Values, recorded, cancellationToken);

    public CommandOptions ToRecord(object command, CommandOptions options) => Values?.ToRecord(command, options) ?? options;

    /// <summary>The body of a recorded event as the serializer wrote it, before personal data was encrypted.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> RevealAsync(RecordedEvent recorded, CancellationToken cancellationToken)
    {
        if (Values is not null && recorded.Type == EngineEvents.Scheduled)
            return await SealedCommands.RevealAsync(codec, recorded, cancellationToken).ConfigureAwait(false);
        if (!SealedBody.Is(recorded.Data.Span) || !codec.IsKnown(recorded.Type))
            return recorded.Data;
        await PrepareAsync(recorded, cancellationToken).ConfigureAwait(false);
        return codec.Encode(codec.Open(new EventData(recorded.Type, recorded.Data))).Data;
    }

    /// <summary>The subjects about whom a recorded event has personal data that is not encrypted.</summary>
    public List<string> PlainSubjectsOf(RecordedEvent recorded) =>
        codec.TypeOf(new EventData(recorded.Type, recorded.Data)) is { } type && _types.TryGetValue(type, out var personal)
            ? MemberCipher.PlainSubjects(personal, codec.Deserialize(type, recorded.Data.Span), recorded.Data.Span, recorded.Stream)
            : [];

    /// <summary>The text in the encrypted members of an event, as far as their keys are loaded.</summary>
    public IEnumerable<string> TextsOf(EventData stored) => TextsOf(stored, withNumbers: false);

    /// <summary>The same for the members about one subject.</summary>
    public List<string> TextsOf(SealedPart part, bool withNumbers) =>
        keys?.Find(part.Subject) is { Key.IsEmpty: false } key && part.TryDecrypt(key) is { } members
            ? JsonTexts.In([(byte)'{', .. members, (byte)'}'], withNumbers)
            : [];

    private IEnumerable<string> TextsOf(EventData stored, bool withNumbers) =>
        SealedPart.In(stored.Type, stored.Data.Span).SelectMany(part => TextsOf(part, withNumbers));

    public string Redact(RecordedEvent? recorded, string text)
    {
        try
        {
            return recorded is null || !IsActive ? text
                : JsonTexts.Redact(text, TextsOf(new EventData(recorded.Type, recorded.Data), withNumbers: true));
        }
        catch (DaybookException)
        {
            return text; // the event is damaged, so nobody has read its data
        }
    }

    public Func<string, string> MaskOf(
        object? command, CommandOptions? options, ReadOnlySpan<Target> targets, ReadOnlySpan<StreamState> states)
    {
        var texts = Values is null ? [] : SeenTexts.Of(Values, codec.Serializer, command, options, targets, states);
        return text => JsonTexts.Redact(text, texts);
    }

    public ValueTask PrepareAsync(RecordedEvent recorded, CancellationToken cancellationToken) =>
        SealedBody.Is(recorded.Data.Span) ? PrepareAsync([recorded], cancellationToken) : ValueTask.CompletedTask;

    public ValueTask PrepareAsync(IEnumerable<RecordedEvent> events, CancellationToken cancellationToken)
    {
        var generation = keys?.Generation;
        HashSet<string>? needed = null;
        foreach (var recorded in events)
        {
            if (!SealedBody.Is(recorded.Data.Span))
                continue;
            foreach (var (subject, _) in SealedBody.Read(recorded.Data.Span, out _))
            {
                if (keys?.Find(subject) is not { IsThere: true })
                    (needed ??= new(StringComparer.Ordinal)).Add(subject);
            }
        }
        return needed is null || keys is null ? ValueTask.CompletedTask : LoadAsync(keys, needed, events, generation, cancellationToken);
    }

    /// <summary>Loading may evict other keys of the same events. Keys that are loaded together stay together, however many.</summary>
    private static async ValueTask LoadAsync(
        SubjectKeyRing ring, HashSet<string> needed, IEnumerable<RecordedEvent> events, int? generation, CancellationToken token)
    {
        await ring.LoadAsync(needed, token).ConfigureAwait(false);
        if (ring.Generation == generation)
            return;
        var all = events.Where(recorded => SealedBody.Is(recorded.Data.Span))
            .SelectMany(recorded => SealedBody.Read(recorded.Data.Span, out _).Select(part => part.Subject))
            .ToHashSet(StringComparer.Ordinal);
        if (all.Any(subject => ring.Find(subject) is null))
            await ring.LoadAsync(all, token).ConfigureAwait(false);
    }
}
