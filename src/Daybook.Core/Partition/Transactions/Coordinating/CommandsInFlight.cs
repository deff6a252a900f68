using System.Runtime.InteropServices;

namespace Daybook.Core.Partition;

/// <summary>
/// The commands and reads that a coordinator has not finished, whether they are in a batch or wait for one. A retry waits here until the
/// first attempt is done, so the two never share a batch, and the retry holds no locks that would delay others and cause more retries.
/// </summary>
internal sealed class CommandsInFlight(PartitionContext context)
{
    private const int MostKept = 1024;
    private readonly Dictionary<CommandId, BatchMember> _members = [];
    private readonly ReadsInFlight _reads = new();
    private readonly Stack<BatchMember> _unused = [];

    public int Count => _members.Count + _reads.Count;

    /// <summary>The commands, their retries, and the reads.</summary>
    public IEnumerable<Request> Requests =>
        _members.Values.SelectMany(member => (member.Retries ?? []).Prepend(member.Request)).Concat(_reads.Requests);

    /// <inheritdoc cref="ReadsInFlight.Add"/>
    public BatchMember? Add(MomentRequest read) => _reads.Add(read);

    /// <returns>Null for a retry of a command in flight.</returns>
    public BatchMember? Add(WriteRequest request)
    {
        ref var member = ref CollectionsMarshal.GetValueRefOrAddDefault(_members, request.Id, out _);
        if (member is not null)
        {
            (member.Retries ??= []).Add(request);
            return null;
        }
        member = _unused.TryPop(out var unused) ? unused : new BatchMember();
        member.Request = request;
        return member;
    }

    /// <summary>Removes a command that is done. Its retries start from the beginning, and find its record if it has one.</summary>
    public void Remove(BatchMember member)
    {
        if (member.Reads is not null)
        {
            _reads.Remove(member);
            return;
        }
        _members.Remove(member.Request.Id);
        foreach (var retry in CollectionsMarshal.AsSpan(member.Retries))
            context.PendingRedecisions.Enqueue((retry, null));
        member.Clear();
        if (_unused.Count < MostKept)
            _unused.Push(member);
    }
}
