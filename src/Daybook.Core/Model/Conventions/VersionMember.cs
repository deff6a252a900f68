using System.Globalization;

namespace Daybook.Core.Model;

/// <summary>The member of a state that Marten sets to the version of its stream.</summary>
internal sealed class VersionMember(StateMember member)
{
    public string Name => member.Declaration.Name;

    /// <returns>Null if the state has none.</returns>
    public static VersionMember? Of(Type state)
    {
        var numbers = StateMember.AllOf(state).Where(each => each.Type == typeof(int) || each.Type == typeof(long)).ToList();
        var found = numbers.Find(each => ForeignMarks.Has(each.Declaration, "Version"))
            ?? numbers.Find(each => each.IsNamed("Version") && !ForeignMarks.Has(each.Declaration, "MartenIgnore", "JasperFxIgnore"));
        return found is null ? null : new(found);
    }

    public long Get(object state) => Convert.ToInt64(member.Get(state), CultureInfo.InvariantCulture);

    public void Set(object state, long version) => member.Set(state, member.Type == typeof(int) ? checked((int)version) : (object)version);
}
