using Daybook.Core.Log;
using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>How an attempt to decide a command has ended.</summary>
internal enum VerdictKind
{
    /// <summary>The command is accepted, and its writes are to be recorded.</summary>
    Accepted,

    /// <summary>The command is rejected, and that is to be recorded.</summary>
    Rejected,

    /// <summary>The decision involves aggregates that are not locked. It is made again once they are.</summary>
    NeedsStreams,

    /// <summary>A value cannot be stored until something is loaded. The command releases its locks and starts again after that.</summary>
    NeedsLoad,
}

/// <summary>The result of an attempt to decide a command. Nothing has been recorded yet.</summary>
internal readonly record struct Verdict(VerdictKind Kind)
{
    /// <param name="guessed">What the decision writes if the missing aggregates are absent, as far as that is known.</param>
    /// <param name="isWhole">See <see cref="IsWholeGuess"/>.</param>
    public static Verdict NeedsStreams(List<StreamWrite> guessed, bool isWhole) =>
        new(VerdictKind.NeedsStreams) { Writes = guessed, IsWholeGuess = isWhole };

    /// <summary>If streams are needed: whether the command is accepted with exactly these writes, should they all be absent.</summary>
    public bool IsWholeGuess { get; private init; }

    /// <summary>If accepted: one write for each stream that gets events, in the order of the targets. Valid until the next attempt of any
    /// command.</summary>
    public List<StreamWrite> Writes { get; private init; } = null!;

    /// <summary>If accepted: the handler's result as it is recorded, a boxed <see cref="EventData"/>; null for none.</summary>
    public object? RecordedResult { get; init; }

    /// <summary>If rejected: the rejection as the sender gets it.</summary>
    public Rejection Rejection { get; private init; } = null!;

    /// <summary>If rejected: its detail as it is recorded.</summary>
    public string? RecordedDetail { get; init; }

    /// <summary>If a load is needed: of what.</summary>
    public LoadNeededException Missing { get; private init; } = null!;

    public static Verdict Accepted(List<StreamWrite> writes, object? result) =>
        new(VerdictKind.Accepted) { Writes = writes, RecordedResult = result };

    public static Verdict Rejected(Rejection rejection) =>
        new(VerdictKind.Rejected) { Rejection = rejection, RecordedDetail = rejection.Detail };

    public static Verdict NeedsLoad(LoadNeededException missing) => new(VerdictKind.NeedsLoad) { Missing = missing };
}
