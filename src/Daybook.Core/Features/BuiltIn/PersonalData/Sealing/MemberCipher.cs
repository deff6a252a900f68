using System.Buffers;
using System.Text.Json;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>Encrypts and decrypts the personal members of a JSON object, each under the key of its subject.</summary>
/// <param name="keys">The keys; null in a book without a key store.</param>
internal sealed class MemberCipher(SubjectKeyRing? keys)
{
    /// <param name="type">Names the personal members.</param>
    /// <param name="value">The event or other value.</param>
    /// <param name="body">The value as the serializer wrote it.</param>
    /// <param name="stream">The subject of a value that names none.</param>
    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    /// <exception cref="ForgottenSubjectException">A subject was forgotten.</exception>
    /// <exception cref="DaybookException">The value names no subject (<see cref="ErrorCode.HandlerFailed"/>).</exception>
    public ReadOnlyMemory<byte> Seal(PersonalType type, object value, ReadOnlyMemory<byte> body, StreamId stream)
    {
        var plain = new List<Range>();
        var personal = BySubject(type, value, body.Span, stream, plain);
        return personal.Count == 0 ? body : SealedBody.Write(body.Span, plain, Encrypt(type, body.Span, personal));
    }

    /// <summary>The subjects whose personal members in a body are not encrypted.</summary>
    public static List<string> PlainSubjects(PersonalType type, object value, ReadOnlySpan<byte> body, StreamId stream) =>
        SealedBody.Is(body) ? [] : BySubject(type, value, body, stream, []).ConvertAll(found => found.Subject);

    /// <summary>The keys under which to encrypt something, including erased ones.</summary>
    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    public List<SubjectKey> KeysToWrite(List<string> subjects)
    {
        if (keys is null)
            throw NoStore();
        if (subjects.FindAll(subject => keys.Find(subject) is not { IsThere: true } && !keys.IsLost(subject)) is { Count: > 0 } missing)
            throw new KeysNeededException(keys, missing, isWriting: true);
        return subjects.ConvertAll(subject =>
            KeyOf(subject) is var key && (key.ForgottenAt is not null || !keys.IsLost(subject)) ? key : throw SubjectErrors.Lost(subject));
    }

    /// <summary>Decrypts a value that needs the keys of several subjects.</summary>
    /// <returns>Null if one of them was forgotten.</returns>
    public byte[]? Open(SharedValue shared) =>
        shared.Subjects.Any(subject => keys?.Find(subject)?.ForgottenAt is not null) ? null
            : shared.Decrypt([.. shared.Subjects.Select(KeyOf)]);

    /// <summary>Decrypts a body. The members of forgotten subjects get their replacements.</summary>
    /// <param name="eventType">The name that was authenticated with them.</param>
    /// <param name="personal">Names the personal members; null if the type has no marks any more.</param>
    /// <param name="body">What was stored.</param>
    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    /// <exception cref="DaybookException">A key is lost, or the data is damaged (<see cref="ErrorCode.Corrupted"/>).</exception>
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
                Add(opened, SealedData.Decrypt(key.Key.Span, SealedPart.ContextOf(eventType, subject), data,
                    $"An event's personal data about the data subject '{subject}'"));
            hasErased |= key.ForgottenAt is not null;
        }
        if (hasErased && personal is not null)
            AddErased(personal, opened);
        opened.Write("}"u8);
        return opened.WrittenSpan;
    }

    /// <summary>A sealed body as it reads once all its subjects are forgotten. It needs no key.</summary>
    public static ReadOnlySpan<byte> Erase(PersonalType? personal, ReadOnlySpan<byte> body)
    {
        var opened = new ArrayBufferWriter<byte>(body.Length);
        SealedBody.Read(body, out var plain);
        opened.Write("{"u8);
        opened.Write(plain);
        if (personal is not null)
            AddErased(personal, opened);
        opened.Write("}"u8);
        return opened.WrittenSpan;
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
            if (member is not { IsOmitted: true })
                members.Add((range, member?.Subject ?? -1));
            if (member is { FollowsOthers: false, IsOmitted: false } && !body[range].SequenceEqual(member.Erased))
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

    /// <summary>The stored name of one of an event's <see cref="PersonalType.Subjects"/>.</summary>
    public static string SubjectOf(PersonalType type, int subject, object @event, StreamId stream)
    {
        try
        {
            return type.Subjects[subject] is not { } read ? stream.Value
                : read(@event) is { } name ? type.Reserved.Qualify(type.Reserved.ScopeOf(stream), new StreamId(name)).Value
                : throw new DaybookException(ErrorCode.InvalidArgument, "It is null.");
        }
        catch (DaybookException e)
        {
            throw new DaybookException(ErrorCode.HandlerFailed,
                $"An event of type '{type.Type}' has personal data, but its [DataSubject] does not identify a person. {e.Message} Set " +
                "the subject, or omit the data.", e);
        }
    }

    private List<(string, byte[])> Encrypt(PersonalType type, ReadOnlySpan<byte> body,
        List<(string Subject, List<Range> Members)> bySubject)
    {
        var encrypted = new List<(string, byte[])>(bySubject.Count);
        foreach (var ((subject, members), key) in bySubject.Zip(KeysToWrite(bySubject.ConvertAll(personal => personal.Subject))))
        {
            var content = new ArrayBufferWriter<byte>();
            if (key.ForgottenAt is not null)
                throw new ForgottenSubjectException(subject, type.Type);
            foreach (var member in members)
                Add(content, body[member]);
            encrypted.Add((subject, SealedData.Encrypt(key.Key.Span, SealedPart.ContextOf(type.Name, subject), content.WrittenSpan)));
        }
        return encrypted;
    }

    private SubjectKey KeyOf(string subject) => (keys ?? throw NoStore()).Find(subject) switch
    {
        null => throw new KeysNeededException(keys, [subject], isWriting: false),
        { IsThere: false } => throw SubjectErrors.Lost(subject),
        var key => key,
    };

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
