using Daybook.Coordination;
using Daybook.Core.Log;
using Daybook.Core.Rpc;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Clusters;

/// <summary>Commits the seeded bugs that lie between a process and the rest of the world.</summary>
internal sealed class Sabotage(ClusterBug bug)
{
    private const int Ahead = 10;
    private const byte JournalMagic = 0xDB;
    private bool _isAhead;

    /// <summary>Breaks the messages between partitions in all books of a builder.</summary>
    public static void Install(ClusterBug bug, DaybookBuilder book) => book.Setup.Adjust(seams => seams with
    {
        Limits = bug == ClusterBug.NoResend ? limits => seams.Limits(limits) with { ResendAfter = TimeSpan.FromDays(1) } : seams.Limits,
        Transport = transport => new SabotagedTransport(bug, transport),
    });

    /// <summary>What is written to a record of the coordinator.</summary>
    public ReadOnlyMemory<byte> Record(string key, ReadOnlyMemory<byte> value) => bug switch
    {
        ClusterBug.CutRecoveryPoint when key.StartsWith("journals/", StringComparison.Ordinal) =>
            Cut(JournalManifest.Parse(key, value.Span))?.ToBytes() ?? value,
        ClusterBug.DeletedRewrite when key.StartsWith("journals/", StringComparison.Ordinal) =>
            Mistake(JournalManifest.Parse(key, value.Span))?.ToBytes() ?? value,
        ClusterBug.MissedLookup or ClusterBug.StaleHead when key.StartsWith("journals/", StringComparison.Ordinal) =>
            Mislead(JournalManifest.Parse(key, value.Span))?.ToBytes() ?? value,
        ClusterBug.HastyProgress when !_isAhead && key.StartsWith("subscriptions/", StringComparison.Ordinal) =>
            Hasten(SubscriptionState.Parse(new CoordinationRecord(key, value, 0)))?.ToBytes() ?? value,
        _ => value,
    };

    /// <summary>What one process sends to another.</summary>
    public byte[] Frame(byte[] bytes) => bug == ClusterBug.NoInquiry && LetterFrame.Read(bytes) is var frame
        ? (frame with { Letters = Array.FindAll(frame.Letters, letter => !letter.IsInquiry) }).ToBytes()
        : bytes;

    /// <summary>Whether the store acknowledges an entry before it is durable.</summary>
    public bool SkipsFlush(ReadOnlyMemory<byte> entry) => bug == ClusterBug.EarlyReply && DecidesBatch(entry.Span);

    /// <summary>Whether an entry decides two transactions with consecutive numbers. Entries of recovery points have no records.</summary>
    private static bool DecidesBatch(ReadOnlySpan<byte> entry)
    {
        if (entry is not [JournalMagic, ..])
            return false;
        long? last = null;
        for (var cursor = new RecordCursor(entry); cursor.MoveNext();)
        {
            if (cursor.Kind != RecordKind.Decision)
                continue;
            if (cursor.Read().Transaction.Number == last + 1)
                return true;
            last = cursor.Read().Transaction.Number;
        }
        return false;
    }

    private static JournalManifest? Cut(JournalManifest manifest) =>
        manifest.RecoveryPoint is { } point && manifest.Recent[^1].First is var rolled && point.Offset < rolled
            ? manifest with { RecoveryPoint = point with { Offset = rolled } }
            : null;

    /// <summary>The owner that wrote the manifest is not affected, but the next one is.</summary>
    private JournalManifest? Mislead(JournalManifest manifest)
    {
        if (manifest.Heads is not { Runs: [_, _, ..] runs } heads)
            return null;
        var misled = bug == ClusterBug.MissedLookup ? runs.Skip(1)
            : runs.Zip(runs.OrderByDescending(run => run.Layout.Ledger.Value),
                (run, other) => other with { First = run.First, Last = run.Last, End = run.End });
        return manifest with { Heads = heads with { Runs = [.. misled] } };
    }

    private static JournalManifest? Mistake(JournalManifest manifest) =>
        manifest.Recent.FirstOrDefault(ledger => ledger.Rewritten is not null)?.Rewritten is { } needed
            ? manifest with { Truncated = [needed] } : null;

    /// <summary>Passes events of the first partition of which some are done. Once is enough: what is noted never goes back.</summary>
    private SubscriptionState? Hasten(SubscriptionState state)
    {
        var places = BookPosition.Parse(state.Position).Places;
        for (var partition = 0; partition < places.Length; partition++)
        {
            if (places[partition].Next is { Value: > 0 } next)
            {
                _isAhead = true;
                return state.Passed(
                    [KeyValuePair.Create(new PartitionId(partition), new ReadPlace(new JournalOffset(next.Value + Ahead)))]);
            }
        }
        return null;
    }
}
