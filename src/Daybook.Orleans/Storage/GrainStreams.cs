using System.Security.Cryptography;
using System.Text;
using System.Text.Unicode;
using System.Web;
using Orleans.Providers;

namespace Daybook.Orleans;

/// <summary>Provides the names of the streams that store the events and state of Orleans grains.</summary>
/// <remarks>
/// A <c>JournaledGrain</c> uses <c>grain.TYPE/KEY</c>. A persistent state uses <c>grain-state/TYPE/KEY/NAME</c>, followed by
/// <c>/PROVIDER</c> unless its provider is the default one. A name that would be too long is shortened, and ends with <c>#</c> and a hash.
/// </remarks>
public static class GrainStreams
{
    private const string LogPrefix = "grain.";
    private const string StatePrefix = $"{StoredGrainState.Category}/";
    private const string Header = "orleans.grain.";
    private const int HeaderLength = 4000;
    private const int KeptLength = 160;

    /// <summary>Returns the stream that stores a <c>JournaledGrain</c>'s events.</summary>
    public static StreamId LogOf(GrainId grain) => Fit(LogPrefix + PathOf(grain));

    /// <summary>Returns the stream that records each write of a grain's persistent state, for the default storage provider.</summary>
    /// <param name="grain">The grain.</param>
    /// <param name="stateName">The name in its <c>[PersistentState]</c> attribute.</param>
    public static StreamId StateOf(GrainId grain, string stateName) =>
        StateOf(grain, stateName, ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME);

    /// <summary>Returns the stream that records each write of a grain's persistent state, for a named storage provider.</summary>
    /// <param name="grain">The grain.</param>
    /// <param name="stateName">The name in its <c>[PersistentState]</c> attribute.</param>
    /// <param name="providerName">The name under which the provider was added.</param>
    public static StreamId StateOf(GrainId grain, string stateName, string providerName)
    {
        ArgumentNullException.ThrowIfNull(stateName);
        ArgumentNullException.ThrowIfNull(providerName);
        var name = $"{StatePrefix}{PathOf(grain)}/{Escape(Encoding.UTF8.GetBytes(stateName), asciiOnly: false)}";
        return Fit(providerName == ProviderConstants.DEFAULT_STORAGE_PROVIDER_NAME ? name
            : $"{name}/{Escape(Encoding.UTF8.GetBytes(providerName), asciiOnly: false)}");
    }

    /// <summary>Returns the id of the grain that an event came from, or null if the event is not from a grain's stream.</summary>
    public static GrainId? GrainOf(RecordedEvent recorded)
    {
        ArgumentNullException.ThrowIfNull(recorded);
        var name = recorded.Stream.Value;
        var prefix = name.StartsWith(LogPrefix, StringComparison.Ordinal) ? LogPrefix : StatePrefix;
        if (!name.StartsWith(prefix, StringComparison.Ordinal))
            return null;
        var path = IsShortened(recorded.Stream) ? PathIn(recorded.Metadata) : name[prefix.Length..];
        return path.Split('/') is [var type, var key, ..] ? new GrainId(new GrainType(Unescape(type)), new IdSpan(Unescape(key))) : null;
    }

    internal static bool IsLog(StreamId stream) => stream.Value.StartsWith(LogPrefix, StringComparison.Ordinal);

    internal static StreamId SnapshotsOf(GrainId grain) => Fit($"grain-snapshot/{PathOf(grain)}");

    /// <summary>The key of the <see cref="StoredGrainState"/> in a stream.</summary>
    internal static string KeyOf(StreamId state) => state.Value[StatePrefix.Length..];

    /// <summary>Headers with the whole id of a grain if the name of its stream lacks it; null otherwise.</summary>
    internal static CommandOptions? OptionsFor(GrainId grain, StreamId stream) => !IsShortened(stream) ? null : new CommandOptions
    {
        Headers = PathOf(grain, asciiOnly: true).Chunk(HeaderLength).Index()
            .ToDictionary(part => $"{Header}{part.Index}", part => new string(part.Item)),
    };

    private static bool IsShortened(StreamId stream) => stream.Value.Contains('#', StringComparison.Ordinal);

    private static string PathIn(EventMetadata metadata)
    {
        var path = new StringBuilder();
        for (var i = 0; metadata.Headers?.GetValueOrDefault($"{Header}{i}") is { } part; i++)
            path.Append(part);
        return path.ToString();
    }

    private static string PathOf(GrainId grain, bool asciiOnly = false) =>
        $"{Escape(grain.Type.AsSpan(), asciiOnly)}/{Escape(grain.Key.AsSpan(), asciiOnly)}";

    private static StreamId Fit(string name)
    {
        if (name.Length <= StreamId.MaxLength)
            return new StreamId(name);
        var kept = name.AsSpan(0, char.IsHighSurrogate(name[KeptLength - 1]) ? KeptLength - 1 : KeptLength);
        return new StreamId($"{kept}#{Convert.ToHexStringLower(SHA256.HashData(Encoding.UTF8.GetBytes(name)), 0, 16)}");
    }

    /// <summary>Percent-encodes the separators and what a stream name cannot hold. An id is bytes, which need not be text.</summary>
    private static string Escape(ReadOnlySpan<byte> bytes, bool asciiOnly)
    {
        var keepsText = !asciiOnly && Utf8.IsValid(bytes);
        var escaped = new StringBuilder(bytes.Length);
        foreach (var c in (keepsText ? Encoding.UTF8 : Encoding.Latin1).GetString(bytes))
        {
            if (!char.IsControl(c) && c is not ('/' or '%' or '#') && (keepsText || char.IsAscii(c)))
            {
                escaped.Append(c);
                continue;
            }
            foreach (var part in keepsText ? Encoding.UTF8.GetBytes([c]) : [(byte)c])
                escaped.Append('%').Append(Convert.ToHexString([part]));
        }
        return escaped.ToString();
    }

    private static byte[] Unescape(string text) => HttpUtility.UrlDecodeToBytes(text.Replace("+", "%2B", StringComparison.Ordinal));
}
