namespace Daybook.Tiering.Copies;

/// <summary>The first entries of a growing ledger as an earlier copy has packed them, so that a longer copy need not read them.</summary>
/// <param name="Index">The index of the earlier copy.</param>
/// <param name="Page">The page in which the next entry is the first to begin.</param>
/// <param name="Bytes">The object with that page, up to that entry.</param>
internal sealed record CopiedStart(PageIndex Index, int Page, ReadOnlyMemory<byte> Bytes)
{
    /// <summary>How many entries it has.</summary>
    public uint Entries => Index.RowOf(Page).First;
}
