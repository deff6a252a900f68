namespace Daybook.Core.Rpc;

/// <summary>A process's relation to a partition. The numbers cross the network, and the higher one wins.</summary>
internal enum Claim : byte
{
    None = 0,

    /// <summary>It is to own the partition. It holds requests until it does, or says why it cannot.</summary>
    Waiting = 1,
    Owning = 2,
}

/// <summary>A process's <see cref="Claim"/> to each partition, in two bits. The default claims nothing.</summary>
internal readonly struct Claims(byte[] bits)
{
    private const int PerByte = 4;

    public ReadOnlySpan<byte> Bits => bits;

    /// <summary>No partition from this number on is claimed.</summary>
    public int Count => Bits.Length * PerByte;

    public bool IsEmpty => !Bits.ContainsAnyExcept((byte)0);

    /// <summary>The partitions with <see cref="Claim.Owning"/>.</summary>
    public IEnumerable<PartitionId> Owned
    {
        get
        {
            for (var partition = 0; partition < Count; partition++)
            {
                if (this[partition] == Claim.Owning)
                    yield return new PartitionId(partition);
            }
        }
    }

    public Claim this[int partition] => partition < Count ? (Claim)((Bits[partition / PerByte] >> ShiftOf(partition)) & 3) : Claim.None;

    public static Claims Of(int partitions, Func<PartitionId, Claim> claimTo)
    {
        var packed = new byte[(partitions + PerByte - 1) / PerByte];
        for (var i = 0; i < partitions; i++)
            packed[i / PerByte] |= (byte)((int)claimTo(new PartitionId(i)) << ShiftOf(i));
        return new Claims(packed);
    }

    public bool IsSameAs(Claims other) => Bits.SequenceEqual(other.Bits) || (IsEmpty && other.IsEmpty);

    private static int ShiftOf(int partition) => 2 * (partition % PerByte);
}
