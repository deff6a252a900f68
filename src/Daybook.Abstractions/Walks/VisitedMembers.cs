using System.Reflection;

namespace Daybook;

/// <summary>The types and members that a walk has reached, within a <see cref="WalkBudget"/>. A plain set does not end a walk, because
/// generic code can make new types and methods without end.</summary>
/// <param name="steps">The number of types and members that the walk may reach.</param>
internal sealed class VisitedMembers(int steps = WalkBudget.DefaultSteps)
{
    /// <summary>Keeps a recursive proof within a stack of 1 MB.</summary>
    private const int MaxDepth = 256;

    private readonly WalkBudget _budget = new(steps);
    private readonly HashSet<MemberInfo> _members = [];
    private int _depth;

    /// <summary>Whether the walk has left something out.</summary>
    public bool IsExceeded => _budget.IsExceeded;

    public IEnumerable<Type> Types => _members.OfType<Type>();

    public bool Contains(MemberInfo member) => _members.Contains(member);

    /// <returns>Whether to examine the member: it is new, and within the budget.</returns>
    public bool Add(MemberInfo member) => !_members.Contains(member) && _budget.TryEnter(member) && _members.Add(member);

    /// <summary>One step of a recursive proof that something holds for all reachable members.</summary>
    /// <returns>True for a member that was reached before, false beyond the budget, and otherwise the result of the proof.</returns>
    public bool Prove(MemberInfo member, Func<bool> proof)
    {
        if (_depth >= MaxDepth)
            _budget.End();
        if (!Add(member))
            return !IsExceeded;
        _depth++;
        try
        {
            return proof();
        }
        finally
        {
            _depth--;
        }
    }
}
