using System.ComponentModel;

namespace Daybook;

public sealed partial class DaybookOptions
{
    /// <summary>Another name for <see cref="RecoveryPointEvery"/>.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public int CheckpointEvery { get => RecoveryPointEvery; set => RecoveryPointEvery = value; }
}
