using Daybook.Core.Model;

namespace Daybook.Core.Partition;

/// <summary>
/// The reads of several aggregates that a coordinator has not answered. One that names the same aggregates as a read that still waits for
/// its locks joins that read, whose moment is yet to come. Reads have no id, so the retries of impatient clients would otherwise queue for
/// the locks faster than they are served.
/// </summary>
internal sealed class ReadsInFlight
{
    private readonly HashSet<BatchMember> _members = [];
    private readonly Dictionary<Target[], BatchMember> _newest = new(new InAnyOrder());

    public int Count => _members.Count;

    public IEnumerable<Request> Requests => _members.SelectMany(member => member.Reads!);

    /// <returns>Null if it has joined another read.</returns>
    public BatchMember? Add(MomentRequest read)
    {
        if (read.Query is { } query)
        {
            var alone = new BatchMember { Reads = [read], Request = query };
            _members.Add(alone);
            return alone;
        }
        if (_newest.TryGetValue(read.Targets, out var member) && member.Status == MemberStatus.Undecided)
        {
            member.Reads!.Add(read);
            return null;
        }
        _members.Add(_newest[read.Targets] = member = new BatchMember { Reads = [read] });
        return member;
    }

    public void Remove(BatchMember member)
    {
        _members.Remove(member);
        if (member.Request is null && _newest.Remove(member.Wanted, out var newest) && newest != member)
            _newest.Add(newest.Wanted, newest);
    }

    private sealed class InAnyOrder : IEqualityComparer<Target[]>
    {
        public bool Equals(Target[]? x, Target[]? y) => x.AsSpan().SequenceEqual(y) || new HashSet<Target>(x!).SetEquals(y!);

        public int GetHashCode(Target[] obj)
        {
            var hash = 0;
            foreach (var target in obj)
                hash ^= target.Stream.GetHashCode();
            return hash;
        }
    }
}
