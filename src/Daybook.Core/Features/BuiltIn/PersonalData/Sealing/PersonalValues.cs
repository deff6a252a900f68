using System.Buffers;
using System.Collections.Frozen;
using System.Text;
using System.Text.Json;
using Daybook.Subjects;

namespace Daybook.Core.Features;

/// <summary>Protects personal data in what a book stores besides events: the commands of timers, results, details of rejections, and what
/// was prepared for a command. They are encrypted in the same form as events.</summary>
/// <param name="types">The commands, results and prepared values that have marked members.</param>
/// <param name="prepared">The type of what is prepared for a command, by the type of the command.</param>
/// <param name="serializer">The serializer of the book.</param>
/// <param name="keys">The keys of the subjects.</param>
internal sealed class PersonalValues(
    IReadOnlyCollection<PersonalType> types, IReadOnlyDictionary<Type, Type> prepared, IEventSerializer serializer, SubjectKeyRing keys)
{
    /// <summary>Authenticated in place of the name of an event type. It is not a type's name, because types may be renamed.</summary>
    public const string Name = "daybook.value";

    private static readonly PersonalType s_whole = new(typeof(Whole), Name, [new("$value", [], 0)], [null]);

    private readonly FrozenDictionary<Type, PersonalType> _types = types.ToFrozenDictionary(type => type.Type);
    private readonly MemberCipher _cipher = new(keys);

    /// <summary>Stands for a whole value whose subject was forgotten before it could be stored.</summary>
    public static byte[] ErasedWhole { get; } = """{"$personal":{},"$whole":true}"""u8.ToArray();

    private static ReadOnlySpan<byte> WholeStart => """{"$whole":true,"$value":"""u8;

    /// <summary>The commands with the members that a timer may encrypt: the marked ones, and all text that names no aggregate.</summary>
    public IReadOnlyDictionary<Type, PersonalType> Commands { get; init; } = FrozenDictionary<Type, PersonalType>.Empty;

    /// <summary>The names of the results and prepared values that are personal as a whole, because their marks are in the items of a
    /// collection or in derived types.</summary>
    public IReadOnlySet<string> Wholes { get; init; } = FrozenSet<string>.Empty;

    /// <summary>The names of the results whose JSON can have data as member names, such as the keys of a dictionary.</summary>
    public IReadOnlySet<string> WithFreeNames { get; init; } = FrozenSet<string>.Empty;

    public IEnumerable<PersonalType> Types => _types.Values;

    public PersonalType? MarksOf(object? value) => value is null ? null : _types.GetValueOrDefault(value.GetType());

    public bool Has(Type type) => _types.ContainsKey(type);

    public Type? CommandNamed(string name) => Commands.Keys.FirstOrDefault(type => type.ToString() == name);

    /// <summary>Encrypts the marked members of a value. If a subject was forgotten, they are stored as erased.</summary>
    /// <param name="value">The value.</param>
    /// <param name="json">The value as the serializer wrote it.</param>
    /// <param name="subject">Whom it is about if it has no <see cref="DataSubjectAttribute"/>.</param>
    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    public byte[] Seal(object value, ReadOnlyMemory<byte> json, StreamId subject) => Seal(_types[value.GetType()], value, json, subject);

    /// <summary>The same for the command of a timer.</summary>
    /// <param name="command">The command.</param>
    /// <param name="json">The command as the serializer wrote it.</param>
    /// <param name="subject">Whom its marked members are about if it has no <see cref="DataSubjectAttribute"/>.</param>
    /// <param name="subjectOf">Returns whom the value of an unmarked member may be about; null for nobody.</param>
    /// <exception cref="KeysNeededException">A key is not loaded.</exception>
    public byte[] SealTimer(object command, byte[] json, StreamId subject, Func<JsonElement, string?> subjectOf)
    {
        if (!Commands.TryGetValue(command.GetType(), out var type))
            return json;
        var body = JsonElement.Parse(json);
        var members = _types.GetValueOrDefault(type.Type)?.Members.ToList() ?? [];
        var subjects = type.Subjects.ToList();
        foreach (var member in type.Members.Except(members).ToList())
        {
            if (!body.TryGetProperty(member.Name, out var value) || subjectOf(value) is not { } stored)
                continue;
            var local = type.Reserved.ScopeOf(subject).Local(new StreamId(stored)).Value;
            members.Add(member with { Subject = subjects.Count });
            subjects.Add(_ => local);
        }
        return members.Count == 0 ? json : Seal(type with { Members = [.. members], Subjects = [.. subjects] }, command, json, subject);
    }

    /// <summary>Encrypts a whole value.</summary>
    /// <returns>Null if the subject was forgotten.</returns>
    /// <exception cref="KeysNeededException">The key is not loaded.</exception>
    public byte[]? SealWhole(ReadOnlySpan<byte> json, StreamId subject)
    {
        try
        {
            return _cipher.Seal(s_whole, new Whole(), (byte[])[.. WholeStart, .. json, (byte)'}'], subject).ToArray();
        }
        catch (ForgottenSubjectException)
        {
            return null;
        }
    }

    /// <inheritdoc cref="MemberCipher.KeysToWrite"/>
    public List<SubjectKey> KeysToWrite(List<string> subjects) => _cipher.KeysToWrite(subjects);

    /// <summary>A stored value as the serializer wrote it, without what was erased.</summary>
    /// <param name="stored">What was stored, encrypted or not.</param>
    /// <param name="isType">Recognizes the type of the value.</param>
    /// <param name="cancellationToken">Stops waiting for keys.</param>
    /// <returns>Null if the whole value was erased.</returns>
    public async ValueTask<byte[]?> OpenAsync(ReadOnlyMemory<byte> stored, Func<Type, bool> isType, CancellationToken cancellationToken)
    {
        if (!SealedBody.Is(stored.Span))
            return stored.ToArray();
        if (SharedValue.Read(stored.Span) is { } shared)
        {
            await keys.LoadMissingAsync(shared.Subjects, cancellationToken).ConfigureAwait(false);
            return _cipher.Open(shared) is { } inner ? await OpenAsync(inner, isType, cancellationToken).ConfigureAwait(false) : null;
        }
        await keys.LoadMissingAsync(SealedBody.Read(stored.Span, out _).Select(found => found.Subject), cancellationToken)
            .ConfigureAwait(false);
        var isWhole = IsSealedWhole(stored.Span);
        var type = isWhole ? null : Commands.Values.Concat(_types.Values).FirstOrDefault(each => isType(each.Type));
        var opened = _cipher.Open(Name, type, stored.Span);
        return !isWhole ? opened.ToArray() : opened.StartsWith(WholeStart) ? opened[WholeStart.Length..^1].ToArray() : null;
    }

    /// <summary>A recorded outcome as its sender got it, without what was erased.</summary>
    public async ValueTask<Outcome> OpenAsync(Outcome outcome, CancellationToken cancellationToken)
    {
        if (outcome is Outcome.Accepted { Result: EventData result } accepted && SealedBody.Is(result.Data.Span))
        {
            var json = await OpenAsync(result.Data, type => type.ToString() == result.Type, cancellationToken).ConfigureAwait(false);
            return accepted with { Result = json is null ? null : result with { Data = json } };
        }
        if (outcome is not Outcome.Rejected { Detail: { } detail } rejected || !IsSealedWhole(Encoding.UTF8.GetBytes(detail)))
            return outcome;
        var text = await OpenAsync(Encoding.UTF8.GetBytes(detail), _ => false, cancellationToken).ConfigureAwait(false);
        return new Outcome.Rejected(rejected.CommandId, rejected.Reason, text is null ? null : JsonElement.Parse(text).GetString());
    }

    /// <summary>The options of a command as they are recorded: what was prepared loses its marked members, and the personal text that it
    /// quotes from the command.</summary>
    public CommandOptions ToRecord(object command, CommandOptions options)
    {
        if (prepared.GetValueOrDefault(command.GetType()) is not { } type
            || options.Headers?.GetValueOrDefault(PreparedAttribute.Header) is not { } header)
            return options;
        var json = Encoding.UTF8.GetBytes(Wholes.Contains(type.ToString()) ? "null" : header);
        if (_types.TryGetValue(type, out var marked))
            json = Erase(marked, json, []);
        return options.With(PreparedAttribute.Header, Encoding.UTF8.GetString(JsonTexts.Redact(json, TextsOf(command))));
    }

    /// <summary>The subjects of the personal data that was prepared for a command.</summary>
    public List<string> PreparedSubjectsOf(object? command, CommandOptions options, StreamId subject)
    {
        if (command is null || options.Headers?.GetValueOrDefault(PreparedAttribute.Header) is not { } header
            || prepared.GetValueOrDefault(command.GetType()) is not { } type)
            return [];
        return Wholes.Contains(type.ToString()) ? [subject.Value]
            : Has(type) ? SubjectsOf(serializer.Deserialize(type, Encoding.UTF8.GetBytes(header)), subject)
            : [];
    }

    /// <summary>The text and numbers in the marked members of what was prepared for a command.</summary>
    public List<string> PreparedTextsOf(object command, CommandOptions options)
    {
        var texts = new List<string>();
        if (prepared.GetValueOrDefault(command.GetType()) is not { } type
            || options.Headers?.GetValueOrDefault(PreparedAttribute.Header) is not { } header)
            return texts;
        if (Wholes.Contains(type.ToString()))
            return JsonTexts.In(Encoding.UTF8.GetBytes(header), withNumbers: true);
        if (_types.TryGetValue(type, out var marked))
            Erase(marked, Encoding.UTF8.GetBytes(header), texts, withNumbers: true);
        return texts;
    }

    /// <summary>The text in the marked members of a command.</summary>
    public List<string> TextsOf(object? command, bool withNumbers = false)
    {
        var (texts, json) = (new List<string>(), new ArrayBufferWriter<byte>());
        if (command is null || !_types.TryGetValue(command.GetType(), out var type))
            return texts;
        try
        {
            serializer.Serialize(command, json);
            Erase(type, json.WrittenSpan, texts, withNumbers);
        }
        catch (DaybookException)
        {
            // A command that stays in its process need not be serializable.
        }
        return texts;
    }

    /// <summary>The subjects of the marked members that have a value.</summary>
    /// <param name="value">A command or result.</param>
    /// <param name="subject">Whom it is about if it names nobody.</param>
    public List<string> SubjectsOf(object? value, StreamId subject)
    {
        if (value is null || MarksOf(value) is not { } type)
            return [];
        try
        {
            var json = new ArrayBufferWriter<byte>();
            serializer.Serialize(value, json);
            return MemberCipher.PlainSubjects(type, value, json.WrittenSpan, subject);
        }
        catch (DaybookException)
        {
            return [subject.Value]; // it cannot be serialized, or its [DataSubject] is null
        }
    }

    public static bool IsSealedWhole(ReadOnlySpan<byte> stored) => SealedBody.Is(stored) && stored.EndsWith("""},"$whole":true}"""u8);

    private byte[] Seal(PersonalType type, object value, ReadOnlyMemory<byte> json, StreamId subject)
    {
        try
        {
            return _cipher.Seal(type, value, json, subject).ToArray();
        }
        catch (ForgottenSubjectException)
        {
            return Erase(type, json.Span, []);
        }
    }

    /// <summary>An object with its marked members erased. Their text is added to <paramref name="texts"/>.</summary>
    private static byte[] Erase(PersonalType type, ReadOnlySpan<byte> json, List<string> texts, bool withNumbers = false)
    {
        var (erased, copied) = (new ArrayBufferWriter<byte>(), 0);
        var reader = new Utf8JsonReader(json);
        reader.Read();
        while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
        {
            var (start, member) = ((int)reader.TokenStartIndex, type.MemberAt(ref reader));
            reader.Skip();
            if (member is null)
                continue;
            erased.Write(json[copied..start]);
            erased.Write(member.Erased);
            copied = (int)reader.BytesConsumed;
            texts.AddRange(JsonTexts.In([(byte)'{', .. json[start..copied], (byte)'}'], withNumbers));
        }
        return [.. erased.WrittenSpan, .. json[copied..]];
    }

    private sealed class Whole;
}
