using Daybook.Core.Common;

namespace Daybook.Core.Log;

/// <summary>A partition that may have recorded a command id, with the epoch of its last owner that claimed the id.</summary>
internal readonly record struct Claimant(PartitionId Partition, Epoch Epoch)
{
    private const int LeastBytes = 2;

    public static Claimant Read(ref RecordDecoder decoder) => new(new PartitionId(decoder.ReadCount()), new Epoch(decoder.ReadVarint()));

    public static Claimant[] ReadAll(ref RecordDecoder decoder) =>
        decoder.ReadList(LeastBytes, (ref decoder) => Read(ref decoder));

    public static void WriteAll(RecordEncoder encoder, ReadOnlySpan<Claimant> claimants)
    {
        encoder.WriteVarint(claimants.Length);
        foreach (var claimant in claimants)
            claimant.Write(encoder);
    }

    public void Write(RecordEncoder encoder)
    {
        encoder.WriteVarint(Partition.Value);
        encoder.WriteVarint(Epoch.Value);
    }

    /// <summary>Adds it to a list in the order of first claims. Each partition appears once, with its highest epoch.</summary>
    public Claimant[] AddTo(ReadOnlySpan<Claimant> earlier)
    {
        for (var i = 0; i < earlier.Length; i++)
        {
            if (earlier[i].Partition == Partition)
                return [.. earlier[..i], earlier[i].Epoch > Epoch ? earlier[i] : this, .. earlier[(i + 1)..]];
        }
        return [.. earlier, this];
    }
}

/// <summary>
/// Kind <see cref="RecordKind.Claim"/>: all partitions that have claimed a command id at its <see cref="IdHome"/>. It replaces the earlier
/// claims of that id. The window and the command index remember it like a command, and all other readers skip it.
/// </summary>
internal readonly ref struct ClaimRecord
{
    private readonly ReadOnlySpan<byte> _claimants;

    /// <exception cref="DaybookException"><see cref="ErrorCode.Corrupted"/>.</exception>
    public ClaimRecord(ReadOnlySpan<byte> body)
    {
        var decoder = new RecordDecoder(body);
        Header = RecordedCommand.Read(ref decoder);
        _claimants = body[Header.Bytes.Length..];
    }

    /// <summary>Has the <see cref="IdHome.KeyOf"/> as its id, the time of the claim, and the cause of the command.</summary>
    public RecordedCommand Header { get; }

    public static void Write(RecordEncoder encoder, CommandId key, long timeTicks, long causedAt, ReadOnlySpan<Claimant> claimants)
    {
        encoder.Require(EntryFeatures.Claims);
        var options = causedAt == 0 ? CommandOptions.None : new CommandOptions { CausedAt = causedAt };
        new CommandHeader(key, timeTicks, options, Fingerprint: 0).Write(encoder);
        Claimant.WriteAll(encoder, claimants);
    }

    public Claimant[] Claimants()
    {
        var decoder = new RecordDecoder(_claimants);
        return Claimant.ReadAll(ref decoder);
    }
}
