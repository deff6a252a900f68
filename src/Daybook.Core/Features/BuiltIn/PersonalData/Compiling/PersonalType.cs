using System.Text.Json;
using Daybook.Core.Model;

namespace Daybook.Core.Features;

/// <summary>An event type with personal data.</summary>
/// <param name="Type">The type.</param>
/// <param name="Name">Its stored name.</param>
/// <param name="Members">The members that are personal.</param>
/// <param name="Subjects">What reads the subjects of its events; null stands for the aggregate that the event belongs to.</param>
internal sealed record PersonalType(Type Type, string Name, PersonalMember[] Members, Func<object, string?>?[] Subjects)
{
    /// <summary>Decides which scope its subjects are in.</summary>
    public ReservedKeys Reserved { get; init; }

    /// <summary>The categories of its <see cref="DataSubjectAttribute"/> marks.</summary>
    public string[] SubjectCategories { get; init; } = [];

    /// <summary>The keys of those subjects, in the same order.</summary>
    public IEnumerable<KeyUse> SubjectKeys { get; init; } = [];

    /// <summary>Whether its subjects have only indirect marks, so that 0.3.0 has used the event's stream instead.</summary>
    public bool HasIndirectSubject { get; init; }

    /// <summary>The member at which a reader of JSON stands; null for one that is not personal.</summary>
    public PersonalMember? MemberAt(ref Utf8JsonReader reader)
    {
        foreach (var member in Members)
        {
            if (reader.ValueTextEquals(member.Name))
                return member;
        }
        return null;
    }
}

/// <summary>A member that is marked as personal, and is stored in the names of streams.</summary>
/// <param name="Member">Its type and name.</param>
/// <param name="Categories">The categories that these streams may have.</param>
internal sealed record ExposedMember(string Member, string[] Categories);

/// <summary>A member that is personal.</summary>
/// <param name="Name">Its name in JSON.</param>
/// <param name="Erased">The member as JSON has it once its subject is forgotten: <c>"name":null</c>.</param>
/// <param name="Subject">The place of its subject in <see cref="PersonalType.Subjects"/>.</param>
internal sealed record PersonalMember(string Name, byte[] Erased, int Subject)
{
    /// <summary>Whether it has a direct mark, so that 0.3.0 has encrypted it too.</summary>
    public bool IsDirect { get; init; }

    /// <summary>Whether it is computed from other stored members, and so is personal only if one of them has a value.</summary>
    public bool FollowsOthers { get; init; }

    /// <summary>Whether it is computed from the data of several subjects. No single key would do, and it is never read, so it is not
    /// stored.</summary>
    public bool IsOmitted { get; init; }
}
