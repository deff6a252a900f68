using Daybook.Core.Common;
using Daybook.Core.Rpc;
using Daybook.Testing.Clusters;

namespace Daybook.Testing.Tests.Ordering;

/// <summary>Commits <see cref="ClusterBug.UncoveredPartition"/>: a process that is asked for the ends of its journals also reports those
/// that have left it, as empty. So the round does not ask their new owners.</summary>
internal sealed class IncompleteRounds
{
    private readonly HashSet<(SimulatedAddress Asker, long Number)> _requests = [];
    private readonly HashSet<(SimulatedAddress Owner, int Partition)> _reported = [];

    public byte[] Frame(SimulatedAddress from, SimulatedAddress to, byte[] bytes)
    {
        var frame = LetterFrame.Read(bytes);
        return (frame with { Letters = Array.ConvertAll(frame.Letters, letter => Changed(from, to, letter)) }).ToBytes();
    }

    private Letter Changed(SimulatedAddress from, SimulatedAddress to, Letter letter)
    {
        if (letter is { Kind: LetterKind.Request, Bytes: [RpcFrame.Format, ..] } && RpcFrame.KindOf(letter.Bytes) == RpcKind.Ends)
            _requests.Add((from, letter.Number));
        if (letter is not { Kind: LetterKind.Response, Bytes: [0, ..] } || !_requests.Contains((to, letter.Number)))
            return letter;
        var decoder = new RecordDecoder(letter.Bytes.AsSpan(1));
        var owned = new EndsRpc(default, awaitsParticipants: false).ReadResponse(ref decoder).Keys.Select(each => each.Value).ToList();
        _reported.UnionWith(owned.Select(partition => (from, partition)));
        using var moved = new RecordEncoder();
        foreach (var partition in _reported.Where(each => each.Owner == from).Select(each => each.Partition).Except(owned))
        {
            moved.WriteVarint(partition);
            moved.WriteVarint(0);
        }
        return letter with { Bytes = [.. letter.Bytes, .. moved.WrittenSpan] };
    }
}
