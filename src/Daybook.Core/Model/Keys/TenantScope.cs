namespace Daybook.Core.Model;

/// <summary>
/// The part of a book that belongs to one tenant; the default value is the part that belongs to none. The tenant is in the name of each
/// stream, so whatever has an event or a stream knows its scope: <c>order/17</c> is stored as <c>order/@tenant:north/17</c>.
/// </summary>
internal readonly record struct TenantScope
{
    /// <summary>Names the tenant whose scope the keys of a command are in.</summary>
    public const string Header = "daybook.scope";

    /// <inheritdoc cref="StreamId.TenantMark"/>
    public const string Mark = StreamId.TenantMark;

    private const int MaxNameLength = StreamIdExtensions.MaxTenantLength;

    private readonly string? _prefix;

    private TenantScope(string prefix) => _prefix = prefix;

    public bool IsNone => _prefix is null;

    /// <summary>What the stored keys of the scope start with; empty for none.</summary>
    public string Prefix => _prefix ?? "";

    /// <summary>Starts the stored names of its subscriptions. It is a hash, since those names are short and allow few characters.</summary>
    public string SubscriptionPrefix => $"tenant-{NameBasedId.Of(Header, Prefix):N}-";

    /// <summary>The name under which the book stores a subscription of this scope.</summary>
    public string StoredSubscription(string name) => IsNone ? name : SubscriptionPrefix + name;

    public string? Tenant => _prefix?[Mark.Length..^1];

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the text cannot name a tenant.</exception>
    public static TenantScope Named(string tenant) => IsName(tenant) ? new($"{Mark}{tenant}/") : throw new DaybookException(
        ErrorCode.InvalidArgument, $"A tenant's name must have 1 to {MaxNameLength} ASCII letters, digits, '-', '_' or '.'.");

    public static TenantScope Of(CommandOptions options) =>
        options.Headers?.GetValueOrDefault(Header) is { } tenant ? Named(tenant) : default;

    /// <summary>The options that an application has given for a command. Headers may come from a client, so they cannot choose a
    /// scope.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: no scope has set their <see cref="Header"/>.</exception>
    public static CommandOptions Checked(CommandOptions options) =>
        options.Headers?.GetValueOrDefault(Header) is not { } tenant || tenant == options.Scope ? options : throw new DaybookException(
            ErrorCode.InvalidArgument, $"The header '{Header}' is reserved. Remove it, and call ForTenant to send a tenant's command.");

    /// <summary>The scope that a name has the form of. <see cref="ReservedKeys.ScopeOf(StreamId)"/> decides whether it is in it.</summary>
    public static TenantScope Of(StreamId stream)
    {
        var key = KeyOf(stream.Value);
        return IsMarked(key) && key.IndexOf('/') is var end and > 0 && end + 1 < key.Length && IsName(key[Mark.Length..end])
            ? new(key[..(end + 1)].ToString())
            : default;
    }

    public static bool IsMarked(ReadOnlySpan<char> key) => StreamId.HasTenantMark(key);

    public static ReadOnlySpan<char> KeyOf(string stream) =>
        stream.IndexOf('/', StringComparison.Ordinal) is var slash and >= 0 ? stream.AsSpan(slash + 1) : [];

    /// <summary>Whether a stream is the tenant's. Every stream is in the default scope.</summary>
    public bool Contains(StreamId stream) => _prefix is null || KeyOf(stream.Value).StartsWith(_prefix, StringComparison.Ordinal);

    /// <summary>The stored name of a stream that the application names in this scope.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is reserved, has no key, or gets too
    /// long.</exception>
    public StreamId Qualify(StreamId stream)
    {
        var key = KeyOf(stream.Value);
        if (IsMarked(key))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"A key cannot start with '{Mark}'. To reach a tenant's data, call ForTenant and use the key without that prefix. " +
                ReservedKeys.Remedy);
        if (_prefix is null)
            return stream;
        if (stream.Value.Length + _prefix.Length is var length and > StreamId.MaxLength)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The key is too long: with its category and the tenant's prefix it has {length} characters, and at most " +
                $"{StreamId.MaxLength} are allowed.");
        return key.IsEmpty
            ? throw new DaybookException(ErrorCode.InvalidArgument, "A tenant's stream must be named CATEGORY/KEY, such as 'order/17'.")
            : new StreamId(stream.Value.Insert(stream.Value.Length - key.Length, _prefix));
    }

    /// <summary>The id under which a command of the tenant is recorded. A time-ordered id keeps its time. Stored books depend on
    /// these ids.</summary>
    public CommandId Qualify(CommandId id)
    {
        if (_prefix is null || id.IsEmpty)
            return id;
        var hashed = NameBasedId.Of(Header, _prefix, id.ToString());
        if (id.Value.Version != 7)
            return new CommandId(hashed);
        var bytes = hashed.ToByteArray(bigEndian: true);
        id.Value.ToByteArray(bigEndian: true).AsSpan(0, 6).CopyTo(bytes);
        bytes[6] = (byte)(0x70 | (bytes[6] & 0x0F));
        return new CommandId(new Guid(bytes, bigEndian: true));
    }

    /// <summary>The options of a command whose keys are in this scope.</summary>
    /// <exception cref="DaybookException">See <see cref="Checked"/>.</exception>
    public CommandOptions Qualify(CommandOptions options) =>
        Tenant is not { } tenant ? Checked(options)
        : options.Scope == tenant && options.Tenant == tenant && options.Headers?.GetValueOrDefault(Header) == tenant ? options
        : options.With(Header, tenant) with { Tenant = tenant, Scope = tenant };

    /// <summary>The name by which the tenant knows a stream. That of a stream of the engine does not change.</summary>
    public StreamId Local(StreamId stream) => _prefix is null || !Contains(stream) ? stream : new StreamId(Local(stream.Value));

    /// <summary>The sentences of a report, with the names that the tenant uses.</summary>
    public IReadOnlyList<string> Local(IReadOnlyList<string> sentences) =>
        _prefix is not { } prefix ? sentences : [.. sentences.Select(sentence => sentence.Replace(prefix, "", StringComparison.Ordinal))];

    /// <summary>The inverse of <see cref="Local(StreamId)"/>, for the stream of an event that the tenant has read.</summary>
    public StreamId Stored(StreamId stream) => _prefix is null || EngineEvents.IsPartitionStream(stream) ? stream : Qualify(stream);

    /// <summary>One of the tenant's events, as it would be in a book of its own.</summary>
    public RecordedEvent Local(RecordedEvent recorded) => _prefix is null ? recorded : recorded with
    {
        Stream = Local(recorded.Stream),
        Tags = recorded.Tags?.Select(Local).ToArray(),
        Metadata = recorded.Metadata with { Headers = WithoutScope(recorded.Metadata.Headers) },
        Attachment = new(recorded),
    };

    /// <summary>An outcome with the id and the names that the tenant used.</summary>
    public Outcome Local(Outcome outcome, CommandId id) => _prefix is null ? outcome : outcome switch
    {
        Outcome.Accepted accepted => new Outcome.Accepted(id, accepted.Position, accepted.Version)
        {
            Result = accepted.Result, Behind = accepted.Behind, Address = accepted.Address,
        },
        Outcome.Rejected rejected =>
            new Outcome.Rejected(id, rejected.Reason, rejected.Detail?.Replace(_prefix, "", StringComparison.Ordinal)),
        Outcome.Conflict conflict => new Outcome.Conflict(id, Local(conflict.Stream), conflict.Actual),
        _ => new Outcome.InDoubt(id, ((Outcome.InDoubt)outcome).Cause),
    };

    private static Dictionary<string, string>? WithoutScope(IReadOnlyDictionary<string, string>? headers) =>
        headers?.Where(header => header.Key != Header).ToDictionary(StringComparer.Ordinal) is { Count: > 0 } others ? others : null;

    public static bool IsName(ReadOnlySpan<char> text) => StreamIdExtensions.IsTenantName(text);

    private string Local(string stream) => stream.Remove(stream.Length - KeyOf(stream).Length, Prefix.Length);
}
