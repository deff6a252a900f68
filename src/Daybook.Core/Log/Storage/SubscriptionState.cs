using System.Text.Json;
using System.Text.Json.Serialization;
using Daybook.Coordination;

namespace Daybook.Core.Log;

/// <summary>What the coordinator keeps of a named subscription. Each change is a function of what was read,
/// and is written by compare-and-set.</summary>
internal sealed record SubscriptionState
{
    /// <summary>Left free for offsets that get longer, and for subscribers that join.</summary>
    private const int Reserve = 8 * 1024;

    /// <summary>The counts of so many events are kept; about 3 KB of the reserve.</summary>
    private const int MostAttempts = 32;

    /// <summary>The digit in <see cref="Crashes"/> from which on a partition is suspect. A single crash says nothing about its
    /// events.</summary>
    private const char Suspect = '2';

    /// <summary>So many replayed events are remembered, each for as long as a replayed dead letter is by default.</summary>
    private const int MostReplayed = 100;

    private static readonly TimeSpan s_replayedRetention = TimeSpan.FromDays(7);

    /// <summary>The filter in words, of the subscriber that joined last.</summary>
    public required string Filter { get; init; }

    /// <summary>What is done, for each partition; the text of a <see cref="BookPosition"/>. No partition goes back.</summary>
    public required string Position { get; init; }

    /// <summary>The only partition that it reads, because its filter selects one placement group; null otherwise.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public int? GroupPartition { get; init; }

    /// <summary>The subscribers. A partition belongs to one of them at most.</summary>
    public IReadOnlyList<SubscriptionMember> Members { get; init; } = [];

    /// <summary>The parked events that are being replayed, or that have not become dead letters yet.</summary>
    public IReadOnlyList<ParkedRecord> Parked { get; init; } = [];

    /// <summary>Whether it may have dead letters; only from level 0.3.0 on.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingDefault)]
    public bool HasLetters { get; init; }

    /// <summary>The latest events that were replayed, with the time of that, so that a restore can park them again; null for
    /// none. An event with a letter is here only until that is marked.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<ParkedRecord>? Replayed { get; init; }

    /// <summary>The latest events whose last attempt failed; null for none.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public IReadOnlyList<AttemptRecord>? Attempts { get; init; }

    /// <summary>One digit for each partition: how many of its holders have died or hung since it last made progress, up to
    /// <see cref="Suspect"/>. Null when all are zero.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public string? Crashes { get; init; }

    /// <summary>Whether one of the partition's next events may be what kills its holders.</summary>
    public bool IsSuspect(PartitionId partition) => Crashes?.ElementAtOrDefault(partition.Value) == Suspect;

    public SubscriptionMember? Find(string member) => Members.FirstOrDefault(one => one.Id == member);

    public bool Holds(string member, PartitionId partition) => Find(member)?.Partitions.Contains(partition.Value) == true;

    /// <summary>How many partitions a subscriber should have. The shares of all add up to the number of partitions.</summary>
    public int ShareOf(string member, int partitions)
    {
        var (whole, rest) = Math.DivRem(partitions, Members.Count);
        return whole + (Members.Count(one => string.CompareOrdinal(one.Id, member) < 0) < rest ? 1 : 0);
    }

    public SubscriptionState Without(Func<SubscriptionMember, bool> isGone) => Members.Any(isGone)
        ? this with { Members = [.. Members.Where(one => !isGone(one))] } : this;

    /// <summary>Removes a subscriber that has died or hangs. The attempt that it had recorded counts as failed.</summary>
    public SubscriptionState Crashed(SubscriptionMember member)
    {
        var crashes = (Crashes ?? "").PadRight(BookPosition.Parse(Position).Places.Length, '0').ToCharArray();
        foreach (var partition in member.Partitions.Where(partition => (uint)partition < crashes.Length))
            crashes[partition] = crashes[partition] == '0' && partition != member.Attempt?.Partition ? '1' : Suspect;
        var state = Without(one => one.Id == member.Id) with { Crashes = DigitsOrNull(crashes) };
        return member.Attempt is not { } failed ? state : state.Attempted(new PartitionId(failed.Partition),
            [.. (Attempts ?? []).Where(one => one.Partition == failed.Partition && one.Event != failed.Event), failed]);
    }

    /// <summary>Replaces a subscriber, or adds it.</summary>
    public SubscriptionState With(SubscriptionMember member) =>
        this with { Members = [.. Members.Where(one => one.Id != member.Id), member] };

    /// <summary>Notes how far partitions are done.</summary>
    public SubscriptionState Passed(IEnumerable<KeyValuePair<PartitionId, ReadPlace>> places)
    {
        var (position, crashes) = (BookPosition.Parse(Position), (Crashes ?? "").ToCharArray());
        foreach (var (partition, place) in places)
        {
            if (place.CompareTo(position.Places[partition.Value]) <= 0)
                continue;
            position = position.With(partition, place);
            if (partition.Value < crashes.Length)
                crashes[partition.Value] = '0';
        }
        return this with { Position = position.ToString(), Crashes = DigitsOrNull(crashes) };
    }

    /// <summary>Replaces the failed attempts of a partition.</summary>
    public SubscriptionState Attempted(PartitionId partition, IReadOnlyList<AttemptRecord> attempts)
    {
        if (Attempts is null && attempts.Count == 0)
            return this;
        AttemptRecord[] all = [.. (Attempts ?? []).Where(one => one.Partition != partition.Value).Concat(attempts)
            .OrderBy(one => (one.At, one.Partition)).TakeLast(MostAttempts)];
        return all.SequenceEqual(Attempts ?? []) ? this : this with { Attempts = all.Length == 0 ? null : all };
    }

    /// <summary>Parks an event, or replaces what is known of one that is parked.</summary>
    public SubscriptionState With(ParkedRecord parked) => this with
    {
        Parked = [.. Parked.Where(one => !one.IsSame(parked)), parked],
        Replayed = ReplayedWhere(one => !one.IsSame(parked)),
    };

    /// <summary>The parked and the replayed events of a partition that its owner should apply to the dead letters.</summary>
    public List<(ParkedRecord Note, bool IsReplayed)> NotesIn(PartitionId partition) =>
    [
        .. Parked.Where(one => one.Partition == partition.Value && !one.IsReplaying).Select(one => (one, false)),
        .. (Replayed ?? []).Where(one => one.Partition == partition.Value && HasLetters).Select(one => (one, true)),
    ];

    public SubscriptionState WithoutNotes(HashSet<ParkedRecord> applied) =>
        this with { Parked = [.. Parked.Where(one => !applied.Contains(one))], Replayed = ReplayedWhere(one => !applied.Contains(one)) };

    public SubscriptionState Without(ParkedRecord parked) => Parked.Contains(parked)
        ? this with { Parked = [.. Parked.Where(one => one != parked)] } : this;

    /// <summary>Removes a parked event that was handled, unless it was parked again. If there may be letters, only an owner can tell which
    /// of the replayed events may be forgotten.</summary>
    public SubscriptionState AfterReplay(ParkedRecord parked, DateTimeOffset now) => !Parked.Contains(parked) ? this : Without(parked) with
    {
        Replayed = [.. (Replayed ?? []).Append(parked with { Reason = "", At = now, IsReplaying = false })
                .TakeLast(HasLetters ? int.MaxValue : MostReplayed)],
    };

    /// <summary>Whether a replayed event without a letter is among the latest, which are kept.</summary>
    public bool Remembers(ParkedRecord replayed) => Replayed?.TakeLast(MostReplayed).Contains(replayed) == true;

    public SubscriptionState WithoutOldReplays(DateTimeOffset now) =>
        Replayed is [.., var last] && now - last.At > s_replayedRetention ? this with { Replayed = null } : this;

    /// <summary>Goes back to places of a book whose journals have lost their ends.</summary>
    /// <param name="position">Where it continues.</param>
    /// <param name="ends">The offset after the last record of each journal.</param>
    public SubscriptionState Rewound(BookPosition position, IReadOnlyList<long> ends) => this with
    {
        Position = position.ToString(),
        Parked = [.. Parked.Where(one => one.Offset < ends[one.Partition])],
        Replayed = ReplayedWhere(one => one.Offset < ends[one.Partition]),
    };

    /// <summary>Whether another event can be parked after this one.</summary>
    /// <param name="isReplay">True if it is parked again. That must succeed in a record that is full of replays, to empty it.</param>
    public bool HasRoom(bool isReplay = false) =>
        (this with { Replayed = null }).ToBytes().Length <= CoordinationKey.MaxValueBytes - Reserve + (isReplay ? Reserve / 2 : 0);

    /// <summary>Whether the replays fit without pushing out <see cref="Replayed"/>, which hides the letters of handled events.</summary>
    public bool HasRoomForReplay() =>
        JsonSerializer.SerializeToUtf8Bytes(this, SubscriptionJson.Default.SubscriptionState).Length
        <= CoordinationKey.MaxValueBytes - Reserve;

    /// <summary>Leaves out <see cref="Replayed"/> and then <see cref="Crashes"/> if the record would be too large with them: saving
    /// progress matters more.</summary>
    public byte[] ToBytes()
    {
        var bytes = JsonSerializer.SerializeToUtf8Bytes(this, SubscriptionJson.Default.SubscriptionState);
        return bytes.Length <= CoordinationKey.MaxValueBytes ? bytes
            : Replayed is not null ? (this with { Replayed = null }).ToBytes()
            : Crashes is not null ? (this with { Crashes = null }).ToBytes()
            : bytes;
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public static SubscriptionState Parse(CoordinationRecord record)
    {
        try
        {
            return SubscriptionCheck.Valid(JsonSerializer.Deserialize(record.Value.Span, SubscriptionJson.Default.SubscriptionState));
        }
        catch (JsonException e)
        {
            throw new DaybookException(ErrorCode.Corrupted,
                $"The coordination record '{record.Key}' is not a subscription record: {e.Message}", e);
        }
    }

    private List<ParkedRecord>? ReplayedWhere(Func<ParkedRecord, bool> isKept) =>
        Replayed?.Where(isKept).ToList() is [_, ..] kept ? kept : null;

    private static string? DigitsOrNull(char[] crashes) => crashes.AsSpan().ContainsAnyExcept('0') ? new string(crashes) : null;
}

/// <summary>One of the subscribers that share a name.</summary>
/// <param name="Id">Made up by it.</param>
/// <param name="Beat">When it last said that it lives: a timestamp of its own clock. To others only a change of it has a meaning.</param>
/// <param name="Partitions">Those it holds.</param>
internal sealed record SubscriptionMember(string Id, long Beat, IReadOnlyList<int> Partitions)
{
    /// <summary>Its attempt at a suspect event, recorded before the delivery; null while it has no such event in hand.</summary>
    [JsonIgnore(Condition = JsonIgnoreCondition.WhenWritingNull)]
    public AttemptRecord? Attempt { get; init; }
}

/// <summary>An event that was set aside.</summary>
internal sealed record ParkedRecord(int Partition, long Offset, string Stream, long Version, string Reason, DateTimeOffset At,
    bool IsReplaying = false)
{
    private const int MaxReason = 200;

    public static ParkedRecord Of(RecordedEvent recorded, string reason, DateTimeOffset at) => new(
        recorded.Position.Partition.Value, recorded.Position.Offset.Value, recorded.Stream.Value, recorded.Version.Value,
        reason.Length > MaxReason ? reason[..(char.IsHighSurrogate(reason[MaxReason - 1]) ? MaxReason - 1 : MaxReason)] : reason, at);

    public bool IsSame(ParkedRecord other) => Stream == other.Stream && Version == other.Version;
}

[JsonSourceGenerationOptions(PropertyNamingPolicy = JsonKnownNamingPolicy.CamelCase)]
[JsonSerializable(typeof(SubscriptionState))]
internal sealed partial class SubscriptionJson : JsonSerializerContext;
