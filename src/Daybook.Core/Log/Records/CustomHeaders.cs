using System.Collections.Immutable;
using System.Globalization;
using System.Text;
using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>Headers that the application gave a command, by name. Format 3.</summary>
internal static class CustomHeaders
{
    /// <summary>Counts the commands that reactions send in a row. In records of earlier releases it is their only mark.</summary>
    public const string Chain = "daybook.chain";

    /// <summary>Marks a record about timers that a re-partitioning also gave to another partition, which handles its failure.</summary>
    public const string Copy = "daybook.copy";

    /// <summary>Holds <see cref="CommandOptions.User"/>. An application's headers may come from a client, so they cannot set it.</summary>
    public const string User = "daybook.user";

    /// <summary>Holds <see cref="CommandHeader.Receipt"/>. Readers do not see it, and an application cannot set it.</summary>
    public const string Receipt = "daybook.request";

    /// <summary>Holds <see cref="CommandOptions.CausedAt"/>. Earlier releases pass it on like any header; this one hides it.</summary>
    private const string Cause = "daybook.cause";

    /// <summary>Holds <see cref="BranchSize.Events"/>. Earlier releases store and show it like any header; this one hides it.</summary>
    public const string EventCount = "daybook.events";

    /// <summary>Holds the UTC ticks at which an import wrote the record. Earlier releases show it like any header; this one hides
    /// it.</summary>
    private const string Written = "daybook.written";

    /// <summary>Marks an imported record as history. It counts and is hidden only next to <see cref="Written"/>, which no application can
    /// set.</summary>
    private const string History = "daybook.history";

    /// <summary>The options of an imported command whose side effects have happened in another book.</summary>
    public static CommandOptions AsHistory(CommandOptions options) => options.With(History, "");

    /// <summary>The options for the branches of a command that has so many events; unchanged for 0.</summary>
    public static CommandOptions WithEventCount(CommandOptions options, int events) =>
        events == 0 ? options : options.With(EventCount, events.ToString(CultureInfo.InvariantCulture));

    public static bool IsCopy(EventMetadata metadata) => metadata.Headers?.ContainsKey(Copy) == true;

    /// <summary>Adds or removes the header <see cref="Copy"/>.</summary>
    public static CommandOptions AsCopy(CommandOptions options, bool isCopy) => isCopy ? options.With(Copy, "1") : options with
    {
        Headers = options.Headers?.Where(each => each.Key != Copy).ToDictionary(StringComparer.Ordinal) is { Count: > 0 } rest
            ? rest
            : null,
    };

    public static bool AreIn(CommandOptions options) =>
        options.Headers is not null || options.User is not null || options.CausedAt != 0 || options.OriginalTime.HasValue;

    public static void Write(RecordEncoder encoder, CommandOptions options, long writtenTicks, string? receipt, string? sources)
    {
        encoder.Require(EntryFeatures.Headers);
        var place = encoder.BeginLength();
        if (options.CausedAt != 0)
        {
            encoder.WriteText(Cause);
            encoder.WriteText(options.CausedAt.ToString(CultureInfo.InvariantCulture));
        }
        if (options.OriginalTime.HasValue)
        {
            encoder.WriteText(Written);
            encoder.WriteText(writtenTicks.ToString(CultureInfo.InvariantCulture));
        }
        if ((options.User ?? (options.OriginalTime.HasValue ? options.Headers?.GetValueOrDefault(User) : null)) is { } user)
        {
            encoder.WriteText(User);
            encoder.WriteText(user);
        }
        if (receipt is not null)
        {
            encoder.WriteText(Receipt);
            encoder.WriteText(receipt);
        }
        if (sources is not null)
        {
            encoder.WriteText(ResultSources.Header);
            encoder.WriteText(sources);
        }
        foreach (var (name, value) in options.Headers ?? ImmutableDictionary<string, string>.Empty)
        {
            if (name is User or Receipt or Written or ResultSources.Header) // an export of an earlier release passes them on
                continue;
            encoder.WriteText(name);
            encoder.WriteText(value);
        }
        encoder.EndLength(place);
    }

    /// <returns>Null if the command had none of its own, the count of its events, which is 0 if none is stored, and whether it has the
    /// mark of <see cref="AsHistory"/>.</returns>
    public static (Dictionary<string, string>? Headers, int Events, bool IsHistory) Read(ReadOnlySpan<byte> block)
    {
        var first = new RecordDecoder(block);
        if (!first.AtEnd && Ascii.Equals(first.ReadBytes(), Receipt) && !first.ReadBytes().IsEmpty && first.AtEnd)
            return default; // most commands from HTTP
        var headers = new Dictionary<string, string>(StringComparer.Ordinal);
        for (var decoder = new RecordDecoder(block); !decoder.AtEnd;)
            headers[decoder.ReadText()] = decoder.ReadText();
        var isHistory = headers.ContainsKey(Written) && headers.Remove(History);
        var hasHidden = headers.Remove(Cause) | headers.Remove(Written) | headers.Remove(Receipt)
            | headers.Remove(ResultSources.Header) | headers.Remove(EventCount, out var count);
        return (hasHidden && headers.Count == 0 ? null : headers,
            int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var events) ? events : 0, isHistory);
    }

    /// <summary>The value of a stored header with an ASCII name, in UTF-8; empty if there is none.</summary>
    public static ReadOnlySpan<byte> Find(ReadOnlySpan<byte> block, string name)
    {
        for (var decoder = new RecordDecoder(block); !decoder.AtEnd;)
        {
            var isWanted = Ascii.Equals(decoder.ReadBytes(), name);
            var value = decoder.ReadBytes();
            if (isWanted)
                return value;
        }
        return default;
    }

    /// <summary>The time of writing among stored headers; null if they have none.</summary>
    public static DateTimeOffset? ImportedAt(ReadOnlySpan<byte> block)
    {
        for (var decoder = new RecordDecoder(block); !decoder.AtEnd;)
        {
            var name = decoder.ReadBytes();
            var value = decoder.ReadBytes();
            if (Ascii.Equals(name, Written) && long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var ticks)
                && ticks <= DateTimeOffset.MaxValue.UtcTicks)
                return new DateTimeOffset(ticks, TimeSpan.Zero);
        }
        return null;
    }

    /// <summary>The <see cref="CommandOptions.CausedAt"/> among stored headers.</summary>
    public static long CausedAt(ReadOnlySpan<byte> block)
    {
        for (var decoder = new RecordDecoder(block); !decoder.AtEnd;)
        {
            var name = decoder.ReadBytes();
            var value = decoder.ReadBytes();
            if (Ascii.Equals(name, Cause) && long.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var time))
                return time;
            if (Ascii.Equals(name, Chain))
                return CommandIndex.AnyAge;
        }
        return 0;
    }
}
