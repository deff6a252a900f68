using Daybook.Core.Log;

namespace Daybook.Core.Partition;

/// <summary>Takes one slice of a recovery point in the owner's turn. The last one is answered only when all that was taken is
/// durable.</summary>
/// <param name="capture">What was begun; null to begin.</param>
/// <param name="ledger">The ledger that it goes to.</param>
internal sealed class CaptureRequest(RecoveryPointCapture? capture, LedgerId ledger) : Request<CapturedSlice>
{
    public RecoveryPointCapture? Capture { get; } = capture;

    public LedgerId Ledger { get; } = ledger;
}

/// <summary>A slice of a recovery point.</summary>
/// <param name="Capture">For the next slice.</param>
/// <param name="Entry">The filled entry; null when there is no more.</param>
internal sealed record CapturedSlice(RecoveryPointCapture Capture, EntryBuilder? Entry);
