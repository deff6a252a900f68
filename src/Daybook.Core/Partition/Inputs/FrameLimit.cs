using Daybook.Core.Common;

namespace Daybook.Core.Partition;

/// <summary>The size limit of a message. It is checked while the message is written, because a batch may not fit into memory.</summary>
/// <param name="start">Where the frame begins in its encoder.</param>
/// <param name="maxBytes">How long the frame may be.</param>
internal readonly struct FrameLimit(int start, int maxBytes)
{
    /// <exception cref="DaybookException"><see cref="ErrorCode.TooLarge"/>.</exception>
    public void Check(RecordEncoder encoder)
    {
        if (encoder.Length - start > maxBytes)
            throw new DaybookException(ErrorCode.TooLarge, $"The message exceeds the limit of {maxBytes} bytes.");
    }
}
