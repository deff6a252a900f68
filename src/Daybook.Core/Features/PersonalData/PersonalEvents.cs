using System.Buffers;
using System.Collections.Frozen;
using System.Text.Json;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>Encrypts the personal members of events before they are recorded, and decrypts them when events are read.</summary>
/// <param name="types">The event types that have any.</param>
/// <param name="keys">The keys of their subjects; null in a book that keeps none.</param>
internal sealed class PersonalEvents(IEnumerable<PersonalType> types, SubjectKeyRing? keys)
{
    private readonly FrozenDictionary<Type, PersonalType> _types = types.ToFrozenDictionary(type => type.Type);

    public SubjectKeyRing? Keys => keys;

    public IReadOnlyCollection<PersonalType> Types => _types.Values;

    /// <summary>Protects the personal data that is stored outside events; null in a book that has none.</summary>
    public PersonalValues? Values { get; init; }

    /// <summary>The marked members that cannot be protected.</summary>
    public IReadOnlyList<ExposedMember> Exposed { get; init; } = [];

    /// <summary>True in a book that has no personal data.</summary>
    public bool IsEmpty => _types.Count == 0 && Values is null;

    /// <summary>Refuses a book that could not write its events.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: events have personal data,
    /// and there is no place for keys.</exception>
    public void CheckKeys()
    {
        if (!IsEmpty && keys is null)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Events of type '{Types.First().Type}' have personal data, and the book has no store for the keys of data subjects; " +
                "choose one with UseSubjectKeys.");
    }

    public bool Has(Type type) => _types.ContainsKey(type);

    /// <summary>Encrypts the personal members of an event.</summary>
    /// <param name="event">The event.</param>
    /// <param name="body">The event as the serializer wrote it.</param>
    /// <param name="stream">The aggregate that it belongs to.</param>
    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    /// <exception cref="ForgottenSubjectException">A subject was forgotten.</exception>
    /// <exception cref="DaybookException">The event names no subject (<see cref="ErrorCode.HandlerFailed"/>).</exception>
    public ReadOnlyMemory<byte> Seal(object @event, ReadOnlyMemory<byte> body, StreamId stream) =>
        Seal(_types[@event.GetType()], @event, body, stream);

    /// <summary>The same for a value whose personal members the caller names.</summary>
    public ReadOnlyMemory<byte> Seal(PersonalType type, object value, ReadOnlyMemory<byte> body, StreamId stream)
    {
        var plain = new List<Range>();
        var personal = BySubject(type, value, body.Span, stream, plain);
        return personal.Count == 0 ? body : SealedBody.Write(body.Span, plain, Encrypt(type, body.Span, personal));
    }

    /// <summary>The subjects of whom an event has data that are not encrypted.</summary>
    /// <inheritdoc cref="Seal(object, ReadOnlyMemory{byte}, StreamId)"/>
    public IReadOnlyCollection<string> PlainSubjects(object @event, ReadOnlySpan<byte> body, StreamId stream) =>
        SealedBody.Is(body) ? [] : BySubject(_types[@event.GetType()], @event, body, stream, []).ConvertAll(found => found.Subject);

    /// <summary>Whether an event has encrypted data about a subject.</summary>
    public static bool IsAbout(string subject, RecordedEvent recorded) =>
        SealedBody.Is(recorded.Data.Span) && SealedBody.Read(recorded.Data.Span, out _).Exists(found => found.Subject == subject);

    /// <summary>Decrypts the personal members of an event. Those of forgotten subjects are what their type has in their place.</summary>
    /// <param name="eventType">The stored name of its type.</param>
    /// <param name="type">Its type.</param>
    /// <param name="body">What was stored.</param>
    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    /// <exception cref="DaybookException">A key is lost, or the data are damaged (<see cref="ErrorCode.Corrupted"/>).</exception>
    public ReadOnlySpan<byte> Open(string eventType, Type type, ReadOnlySpan<byte> body) =>
        Open(eventType, _types.GetValueOrDefault(type), body);

    /// <summary>The same for a value whose personal members the caller names; null for none.</summary>
    public ReadOnlySpan<byte> Open(string eventType, PersonalType? personal, ReadOnlySpan<byte> body)
    {
        var (opened, hasErased) = (new ArrayBufferWriter<byte>(body.Length), false);
        var subjects = SealedBody.Read(body, out var plain);
        opened.Write("{"u8);
        opened.Write(plain);
        foreach (var (subject, data) in subjects)
        {
            var key = KeyOf(subject);
            if (key.ForgottenAt is null)
                Add(opened, SealedData.Decrypt(key.Key.Span, PlaceOf(eventType, subject), data,
                    $"What an event has about the data subject '{subject}'"));
            hasErased |= key.ForgottenAt is not null;
        }
        if (hasErased && personal is not null)
            AddErased(personal, opened);
        opened.Write("}"u8);
        return opened.WrittenSpan;
    }

    /// <summary>Whether a key is the one under which data of an event was encrypted.</summary>
    public static bool Opens(SubjectKey key, string eventType, byte[] data)
    {
        try
        {
            SealedData.Decrypt(key.Key.Span, PlaceOf(eventType, key.Subject), data, "It");
            return true;
        }
        catch (DaybookException)
        {
            return false;
        }
    }

    /// <summary>What is encrypted in an event, or in the command that an event of timers holds.</summary>
    /// <exception cref="DaybookException">The body is damaged.</exception>
    public static List<SealedPart> PartsOf(string eventType, ReadOnlySpan<byte> body)
    {
        var at = SealedBody.Is(body) ? 0 : eventType.StartsWith("daybook.", StringComparison.Ordinal) ? SealedBody.IndexIn(body) : -1;
        var name = at == 0 ? eventType : PersonalValues.Name;
        return at < 0 ? [] : SealedBody.Read(body[at..], out _).ConvertAll(part => new SealedPart(part.Subject, name, part.Data));
    }

    /// <summary>The text in the encrypted members of an event, as far as their keys are loaded.</summary>
    public IEnumerable<string> TextsOf(EventData stored) =>
        from part in PartsOf(stored.Type, stored.Data.Span)
        let key = keys?.Find(part.Subject)
        where key is { Key.IsEmpty: false } && Opens(key, part.Type, part.Data)
        let members = SealedData.Decrypt(key.Key.Span, PlaceOf(part.Type, part.Subject), part.Data, "It")
        from text in JsonTexts.In([(byte)'{', .. members, (byte)'}'])
        select text;

    /// <summary>Removes the personal data of an event from a message about it, so that the message can be stored.</summary>
    public string Redact(RecordedEvent? recorded, string text)
    {
        try
        {
            return recorded is null || IsEmpty ? text : JsonTexts.Redact(text, TextsOf(new EventData(recorded.Type, recorded.Data)));
        }
        catch (DaybookException)
        {
            return text; // the event is damaged, so nobody has read its data
        }
    }

    /// <summary>Loads the keys that an event needs to be read.</summary>
    public ValueTask PrepareAsync(RecordedEvent recorded, CancellationToken cancellationToken) =>
        SealedBody.Is(recorded.Data.Span) ? PrepareAsync([recorded], cancellationToken) : ValueTask.CompletedTask;

    /// <summary>Loads the keys that events need to be read.</summary>
    public ValueTask PrepareAsync(IEnumerable<RecordedEvent> events, CancellationToken cancellationToken)
    {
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
        return needed is null || keys is null ? ValueTask.CompletedTask : keys.LoadAsync(needed, cancellationToken);
    }

    /// <summary>The members to be encrypted, by subject.</summary>
    private static List<(string Subject, List<Range> Members)> BySubject(
        PersonalType type, object @event, ReadOnlySpan<byte> body, StreamId stream, List<Range> plain)
    {
        var (personal, bySubject) = (new List<Range>?[type.Subjects.Length], new List<(string Subject, List<Range> Members)>(1));
        Split(type, body, plain, personal);
        for (var i = 0; i < personal.Length; i++)
        {
            if (personal[i] is not { } members)
                continue;
            var subject = SubjectOf(type, i, @event, stream);
            if (bySubject.FindIndex(other => other.Subject == subject) is var known and >= 0)
                bySubject[known].Members.AddRange(members);
            else
                bySubject.Add((subject, members));
        }
        return bySubject;
    }

    /// <summary>Finds out which members are to be encrypted. Where all members about a subject are what is left of a forgotten one,
    /// they stay as they are.</summary>
    private static void Split(PersonalType type, ReadOnlySpan<byte> body, List<Range> plain, List<Range>?[] personal)
    {
        var (members, hasValue) = (new List<(Range, int)>(8), new bool[personal.Length]);
        var reader = new Utf8JsonReader(body);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var (start, member) = ((int)reader.TokenStartIndex, type.MemberAt(ref reader));
            reader.Skip();
            var range = start..(int)reader.BytesConsumed;
            members.Add((range, member?.Subject ?? -1));
            if (member is not null && !body[range].SequenceEqual(member.Erased))
                hasValue[member.Subject] = true;
        }
        foreach (var (range, subject) in members)
        {
            if (subject >= 0 && hasValue[subject])
                (personal[subject] ??= []).Add(range);
            else
                plain.Add(range);
        }
    }

    private static string SubjectOf(PersonalType type, int subject, object @event, StreamId stream)
    {
        try
        {
            return type.Subjects[subject] is not { } read ? stream.Value
                : read(@event) ?? throw new DaybookException(ErrorCode.InvalidArgument, "It is null.");
        }
        catch (DaybookException e)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"An event of type '{type.Type}' has personal data, but its [DataSubject] names nobody. {e.Message} Name the person, or " +
                "leave the data out.", e);
        }
    }

    private List<(string, byte[])> Encrypt(PersonalType type, ReadOnlySpan<byte> body,
        List<(string Subject, List<Range> Members)> bySubject)
    {
        if (keys is null)
            throw NoStore();
        if (bySubject.FindAll(personal => keys.Find(personal.Subject) is not { IsThere: true } && !keys.IsLost(personal.Subject))
            is { Count: > 0 } missing)
            throw new KeysNeededException(keys, missing.ConvertAll(personal => personal.Subject), isWriting: true);
        var encrypted = new List<(string, byte[])>(bySubject.Count);
        foreach (var (subject, members) in bySubject)
        {
            var (key, content) = (KeyOf(subject), new ArrayBufferWriter<byte>());
            if (key.ForgottenAt is not null)
                throw new ForgottenSubjectException(subject, type.Type);
            if (keys.IsLost(subject))
                throw SubjectErrors.Lost(subject);
            foreach (var member in members)
                Add(content, body[member]);
            encrypted.Add((subject, SealedData.Encrypt(key.Key.Span, PlaceOf(type.Name, subject), content.WrittenSpan)));
        }
        return encrypted;
    }

    private SubjectKey KeyOf(string subject) => (keys ?? throw NoStore()).Find(subject) switch
    {
        null => throw new KeysNeededException(keys, [subject], isWriting: false),
        { IsThere: false } => throw SubjectErrors.Lost(subject),
        var key => key,
    };

    private static string PlaceOf(string eventType, string subject) => $"{eventType}\n{subject}";

    private static void Add(ArrayBufferWriter<byte> members, ReadOnlySpan<byte> more)
    {
        if (members.WrittenSpan is not ([] or [(byte)'{']))
            members.Write(","u8);
        members.Write(more);
    }

    /// <summary>Adds the personal members that an unfinished object lacks.</summary>
    private static void AddErased(PersonalType type, ArrayBufferWriter<byte> members)
    {
        var present = new HashSet<PersonalMember>();
        var reader = new Utf8JsonReader([.. members.WrittenSpan, (byte)'}']);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            if (type.MemberAt(ref reader) is { } member)
                present.Add(member);
            reader.Skip();
        }
        foreach (var member in type.Members.Except(present))
            Add(members, member.Erased);
    }

    private static DaybookException NoStore() => new(ErrorCode.InvalidArgument,
        "An event has personal data, and the book has no store for the keys of data subjects; choose one with UseSubjectKeys.");
}
