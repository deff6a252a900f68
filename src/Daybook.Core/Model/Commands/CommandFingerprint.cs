using Daybook.Coordination;

namespace Daybook.Core.Model;

/// <summary>
/// Distinguishes a command from another under the same id: 24 bits of its name, 40 of its content. It stands in the command's record, so it
/// is the same on every machine and in every process. 0 stands for a command that was recorded without one.
/// </summary>
internal static class CommandFingerprint
{
    private const int BodyBits = 40;
    private const ulong Body = (1UL << BodyBits) - 1;
    private static readonly ulong s_append = BitsOf(Append);

    /// <summary>The name of appends of ready-made events.</summary>
    public const string Append = "append of events";

    public static ulong Of(StreamId stream, ReadOnlySpan<EventData> events)
    {
        var hash = HashMix.Text(stream.Value);
        foreach (var e in events)
        {
            hash = HashMix.Chain(HashMix.Chain(hash, HashMix.Text(e.Type)), HashMix.Bytes(e.Data.Span));
            if (e.ContentType is { } contentType)
                hash = HashMix.Chain(hash, HashMix.Text(contentType));
        }
        return With(s_append, hash);
    }

    /// <summary>Replaces the content in a fingerprint with <see cref="CommandOptions.RequestHash"/>, or else adds
    /// <see cref="CommandOptions.Sender"/> to it, if there is one.</summary>
    public static ulong Under(CommandOptions options, ulong fingerprint) =>
        options.RequestHash != 0 ? Join(WithoutContent(fingerprint), options.RequestHash)
        : options.Sender != 0 ? With(WithoutContent(fingerprint), HashMix.Chain(fingerprint, options.Sender))
        : fingerprint;

    /// <summary>The fingerprint of a command of this name that was created from a request.</summary>
    public static ulong OfRequest(string name, ulong requestHash) => Join(BitsOf(name), requestHash);

    /// <summary>Whether a command is known to differ from a recorded one.</summary>
    public static bool Differ(ulong recorded, ulong sent) =>
        recorded != 0 && sent != 0 && recorded != (HasContent(recorded) ? sent : Erased(sent));

    /// <summary>False if a removal has erased the hash of the content, or the command was recorded without one.</summary>
    public static bool HasContent(ulong fingerprint) => fingerprint != Erased(fingerprint);

    /// <summary>What a removal leaves of a fingerprint, whose hash of the content could confirm a guess of the removed data.</summary>
    /// <param name="fingerprint">The recorded fingerprint.</param>
    /// <param name="level">The book's level. A process of 0.6.0 would refuse every retry if the name stayed.</param>
    public static ulong Erase(ulong fingerprint, Version level) => level >= BookLevels.V07 ? Erased(fingerprint) : 0;

    /// <summary>Whether a fingerprint is that of a command of this name.</summary>
    public static bool IsOf(string name, ulong fingerprint) => BitsOf(name) >> BodyBits == fingerprint >> BodyBits;

    /// <summary>The name of a command type, free of namespaces and assemblies.</summary>
    public static string NameOf(Type type) => type.IsGenericType
        ? $"{type.Name}[{string.Join(',', type.GenericTypeArguments.Select(NameOf))}]"
        : type.Name;

    private static ulong WithoutContent(ulong fingerprint) => fingerprint >> BodyBits << BodyBits;

    /// <summary>Sets all bits of the content, because a command whose members all have their defaults hashes to 0.</summary>
    private static ulong Erased(ulong fingerprint) => fingerprint == 0 ? 0 : fingerprint | Body;

    private static ulong BitsOf(string name) => (HashMix.Text(name) | 1) << BodyBits;

    private static ulong With(ulong name, ulong body) => Join(name, HashMix.Mix(body));

    private static ulong Join(ulong name, ulong mixed) => name | (mixed & Body);

    /// <summary>Fingerprints commands of one type. Made once for a binding, so that nothing about the type is looked up again for
    /// each.</summary>
    public sealed class For<TCommand>
    {
        private readonly ulong _name = BitsOf(NameOf(typeof(TCommand)));
        private Func<TCommand, int, ulong>? _content;

        /// <summary>The fingerprint of a command; of its name only where its content cannot be read.</summary>
        public ulong Of(TCommand command)
        {
            try
            {
                return With(_name, (_content ??= ContentHash.Hasher<TCommand>.Hash)(command, 0));
            }
            catch (Exception e) when (e is not OutOfMemoryException)
            {
                return With(_name, 0);
            }
        }
    }
}
