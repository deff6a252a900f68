using System.Text.Encodings.Web;
using System.Text.Json;
using System.Text.Json.Serialization;
using System.Text.RegularExpressions;
using Daybook.Files;

namespace Daybook.Cli.Importing;

/// <summary>The file that maps the event types and streams of Marten to their names in the book.</summary>
/// <param name="Events">Each event type, and its name in the book: that of its <see cref="EventTypeAttribute"/>; see
/// <see cref="EventNames"/>.</param>
/// <param name="Streams">Each <see cref="MartenStream.Type"/>, and the name of its streams, in which <c>{id}</c>, <c>{scope}</c> and
/// <c>{tenant}</c> are replaced.</param>
internal sealed record ImportMap(IReadOnlyDictionary<string, string?> Events, IReadOnlyDictionary<string, string> Streams)
{
    /// <summary>Stands in place of a name, for something that is not copied.</summary>
    public const string Omit = "(omit)";

    private const string Id = "{id}";
    private const string Tenant = "{tenant}";
    private const string Scope = "{scope}";

    private static readonly JsonSerializerOptions s_json = new(JsonSerializerDefaults.Web)
    {
        WriteIndented = true, UnmappedMemberHandling = JsonUnmappedMemberHandling.Disallow, ReadCommentHandling = JsonCommentHandling.Skip,
        AllowTrailingCommas = true, AllowDuplicateProperties = false,
        Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping, RespectNullableAnnotations = true,
        RespectRequiredConstructorParameters = true, DefaultIgnoreCondition = JsonIgnoreCondition.WhenWritingNull,
    };

    /// <summary>Names in the bodies of events, and their names in the book; see <see cref="MemberNames"/>.</summary>
    public IReadOnlyDictionary<string, string?>? Members { get; init; }

    /// <summary>What happens to the snake-case names that <see cref="Members"/> does not decide.</summary>
    public string? OtherMembers { get; init; }

    /// <summary>Tenants of Marten whose scopes have other names.</summary>
    public IReadOnlyDictionary<string, string?>? Tenants { get; init; }

    /// <summary>.NET type names in the bodies of events, and their discriminators in the book; see <see cref="TypeNames"/>.</summary>
    public IReadOnlyDictionary<string, string?>? Types { get; init; }

    /// <summary>Whether Newtonsoft.Json has written the type names of arrays, lists and dictionaries, so that they are removed.</summary>
    public bool? UnwrapCollections { get; init; }

    /// <summary>Whether type names, the wrappers of collections and object references are copied as they are.</summary>
    public bool? KeepTypeNames { get; init; }

    /// <summary>Imported streams that stay in the book although Marten lacks them; see <see cref="VanishedStreams"/>.</summary>
    public IReadOnlyList<string>? KeepStreams { get; init; }

    private EventNames EventNames => field ??= new(Events);

    private TypeNames TypeNames =>
        field ??= new(Types ?? new Dictionary<string, string?>(), KeepTypeNames == true, UnwrapCollections == true);

    private MemberNames MemberNames => field ??= new(Members ?? new Dictionary<string, string?>(), OtherMembers);

    private TenantNames TenantNames => field ??= new(Tenants ?? new Dictionary<string, string?>());

    /// <summary>A first map of a store. Event types keep their names, and categories are spelled as Daybook derives them.</summary>
    public static async Task<ImportMap> OfAsync(MartenStore store)
    {
        var streams = await store.StreamTypesAsync().ConfigureAwait(false);
        var tenants = await store.TenantsAsync().ConfigureAwait(false);
        var shared = await store.SharedStreamsAsync().ConfigureAwait(false);
        var types = await store.TypeNamesAsync().ConfigureAwait(false);
        var key = tenants.Count > 0 && shared.Count == 0 ? Scope + Id : Id;
        return new ImportMap(
            EventNames.Propose(await store.EventTypesAsync().ConfigureAwait(false)),
            streams.ToDictionary(s => s.Type, s => $"{CategoryOf(s.Type)}/{key}"))
        {
            Types = TypeNames.Propose(types),
            UnwrapCollections = types.Any(TypeNames.IsPlainCollection) ? false : null,
            Members = await MemberNames.ProposeAsync(store).ConfigureAwait(false),
            Tenants = key == Id ? null : TenantNames.Propose(tenants.Select(each => each.Tenant).Distinct()),
        };
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: it is no such file.</exception>
    public static async Task<ImportMap> ReadAsync(string path)
    {
        try
        {
            var map = JsonSerializer.Deserialize<ImportMap>(await TextFile.ReadAsync(path).ConfigureAwait(false), s_json);
            return map ?? throw new JsonException("it is null");
        }
        catch (JsonException error)
        {
            throw new DaybookException(ErrorCode.InvalidArgument, $"The mapping file '{path}' cannot be read: {error.Message}", error);
        }
    }

    public Task WriteAsync(string path) => File.WriteAllTextAsync(path, JsonSerializer.Serialize(this, s_json) + "\n");

    /// <summary>Checks that everything in a store has a name, and has the store leave out the omitted event types.</summary>
    /// <returns>The tenants that have streams outside any scope.</returns>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>; the message lists what has none.</exception>
    public async Task<IReadOnlyList<string>> CheckAsync(MartenStore store)
    {
        if (await FindAsync(store).ToListAsync().ConfigureAwait(false) is { Count: > 0 } findings)
            throw new DaybookException(ErrorCode.InvalidArgument, string.Join(" ", findings));
        if (Streams.FirstOrDefault(s => s.Value is not (null or Omit) && !s.Value.Contains(Id, StringComparison.Ordinal))
            is { Key: not null } whole)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"In the mapping file, the streams of '{whole.Key}' are called '{whole.Value}', without {Id}, so they would be merged.");
        if (Streams.FirstOrDefault(s => s.Value is not null && HasMisplacedScope(s.Value)) is { Key: not null } misplaced)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"In the mapping file, the streams of '{misplaced.Key}' are called '{misplaced.Value}'. {Scope} must come once, right " +
                $"after the first '/', as in 'order/{Scope}{Id}'.");
        var shared = await store.SharedStreamsAsync().ConfigureAwait(false);
        if (shared.Find(each => SeparatesTenants(each.Type)) is { Id: not null } split)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"Several tenants have appended to stream '{split.Id}', because the store's tenancy is not conjoined. The name " +
                $"'{Streams[split.Type]}' would split it. Remove {Scope} and {Tenant} from that name in the mapping file.");
        var tenants = (await store.TenantsAsync().ConfigureAwait(false)).FindAll(each => Copies(each.Type));
        TenantNames.Check([.. tenants.Where(each => HasScope(each.Type)).Select(each => each.Tenant).Distinct()]);
        return [.. tenants.Where(each => NameOf(new MartenStream(each.Tenant, "id", each.Type)).Tenant is null)
            .Select(each => each.Tenant).Distinct()];
    }

    /// <summary>Whether the streams of a <see cref="MartenStream.Type"/> are copied.</summary>
    public bool Copies(string type) => Streams[type] != Omit;

    /// <summary>The name of a type that <see cref="CheckAsync"/> has seen.</summary>
    public string NameOf(MartenType type) => EventNames.NameOf(type)!;

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: the name is invalid or reserved.</exception>
    public StreamId NameOf(MartenStream stream)
    {
        var name = new StreamId(Streams[stream.Type].Replace(Scope, "", StringComparison.Ordinal)
            .Replace(Tenant, stream.Tenant ?? "default", StringComparison.Ordinal).Replace(Id, stream.Id, StringComparison.Ordinal));
        if (!HasScope(stream.Type))
            return name;
        var keyStart = name.Category.Length + 1;
        if (StreamId.HasTenantMark(name.Value.AsSpan(keyStart)))
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The key of '{name}' starts with '{StreamId.TenantMark}', which is reserved for scopes. In the mapping file, put other " +
                $"text between {Scope} and {Id}.");
        return ScopeOf(stream) is { } tenant ? new StreamId(name.Value.Insert(keyStart, $"{StreamId.TenantMark}{tenant}/")) : name;
    }

    /// <summary>The tenant whose scope <c>{scope}</c> puts a stream into; null for none.</summary>
    public string? ScopeOf(MartenStream stream) => stream.Tenant is { } tenant && HasScope(stream.Type) ? TenantNames.NameOf(tenant) : null;

    /// <inheritdoc cref="MemberNames.Rename"/>
    public byte[] BodyOf(MartenEvent e) => MemberNames.Rename(TypeNames.Rewrite(e.Json));

    /// <summary>Selects the streams of a book that this file accounts for.</summary>
    public VanishedStreams Vanished() =>
        new([.. Streams.Values.Where(name => name is not (null or Omit)).Distinct().Select(RegexOf)], KeepStreams ?? []);

    /// <summary>Matches every name that <see cref="NameOf(MartenStream)"/> can make of a template.</summary>
    private static Regex RegexOf(string template)
    {
        var pattern = Regex.Escape(template)
            .Replace(Regex.Escape(Scope), $"({Regex.Escape(StreamId.TenantMark)}[^/]+/)?", StringComparison.Ordinal)
            .Replace(Regex.Escape(Tenant), ".*", StringComparison.Ordinal).Replace(Regex.Escape(Id), ".*", StringComparison.Ordinal);
        return new Regex($"^{pattern}$", RegexOptions.NonBacktracking | RegexOptions.Singleline);
    }

    private static string CategoryOf(string type)
    {
        var alias = MartenStream.AliasOf(type);
        return (alias == type ? "" : "archived-") + (alias.Length == 0 ? "stream" : alias.Replace('_', '-'));
    }

    /// <summary>Describes everything in a store that has no name or decision.</summary>
    private async IAsyncEnumerable<string> FindAsync(MartenStore store)
    {
        var events = await store.EventTypesAsync().ConfigureAwait(false);
        store.LeaveOut(events.Where(type => EventNames.NameOf(type) == Omit));
        var streams = (await store.StreamTypesAsync().ConfigureAwait(false))
            .Where(each => string.IsNullOrWhiteSpace(Streams.GetValueOrDefault(each.Type)))
            .ToLookup(each => MartenStream.AliasOf(each.Type) != each.Type);
        var missing = EventNames.Unnamed(events).Select(alias => $"event type '{alias}'")
            .Concat(streams[false].Select(s => s.Type.Length == 0 ? "streams without aggregate ('')" : $"streams of '{s.Type}'")).ToList();
        if (missing.Count > 0)
            yield return $"The mapping file has no name for: {string.Join(", ", missing)}. Add each to \"events\" or \"streams\", with " +
                $"its name in the book or \"{Omit}\".";
        if (EventNames.FindAmbiguous(events) is { } ambiguous)
            yield return ambiguous;
        foreach (var (type, id) in streams[true])
        {
            var example = Streams.GetValueOrDefault(MartenStream.AliasOf(type)) is { } live and not Omit ? live : $"stream/{Id}";
            yield return $"Stream '{id}' was archived and then restarted, and Marten's state has only the later events. Under " +
                $"\"streams\", give the archived events of such streams another name, as in \"{type}\": \"archived-{example}\", " +
                $"or \"{Omit}\". An earlier release has copied both into one stream; to resume that import, give them the same name.";
        }
        await foreach (var finding in TypeNames.FindAsync(store).Concat(MemberNames.FindAsync(store)).ConfigureAwait(false))
            yield return finding;
    }

    private bool HasScope(string alias) => Streams.GetValueOrDefault(alias)?.Contains(Scope, StringComparison.Ordinal) == true;

    private bool SeparatesTenants(string alias) => HasScope(alias) || Streams[alias].Contains(Tenant, StringComparison.Ordinal);

    private static bool HasMisplacedScope(string name) => name.Split(Scope) switch
    {
        [_] => false,
        [var before, _] => before.Length < 2 || before.IndexOf('/', StringComparison.Ordinal) != before.Length - 1,
        _ => true,
    };
}
