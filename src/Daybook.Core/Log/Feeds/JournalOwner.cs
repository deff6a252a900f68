namespace Daybook.Core.Log;

/// <summary>What another process can tell about the owner of a journal.</summary>
/// <param name="manifest">The manifest as that process has read it.</param>
internal readonly struct JournalOwner(JournalManifest manifest)
{
    /// <summary>0 before the first owner.</summary>
    public Epoch Epoch => manifest.Epoch;

    /// <summary>Whether it has a consumer of that name whose checkpoint it has yet to check.</summary>
    public bool WillCheck(string consumer) => manifest.Unchecked?.ContainsKey(consumer) == true;
}
