namespace Daybook.Core.Model;

/// <summary>What the application uses a type for.</summary>
internal enum MarkRole
{
    None,
    Event,
    State,
    DerivedState,
    Command,

    /// <summary>A result or a prepared value.</summary>
    Result,

    /// <summary>A projection, reaction or behavior.</summary>
    Service,

    /// <summary>Part of an event's member that is not marked as personal.</summary>
    InEvent,

    /// <summary>Part of a member that is encrypted as a whole.</summary>
    InProtected,

    /// <summary>A document, or part of one or of a state.</summary>
    InState,
}

/// <summary>Where an attribute stands, seen from a type that declares or inherits it.</summary>
internal enum MarkPlace
{
    /// <summary>On something that belongs to no member of an instance.</summary>
    Nowhere,
    Type,
    BaseType,

    /// <summary>On a public property that holds a value, or on a parameter with its name.</summary>
    Property,

    /// <summary>On a public property that is computed from unmarked members, or that JSON does not write under its name.</summary>
    UnstoredProperty,

    /// <summary>On a property that is not public, or on a parameter with the name of such a property or of a field.</summary>
    OtherMember,
    StateParameter,
    PreparedParameter,
}

/// <summary>Decides whether an attribute of Daybook takes effect. The analyzer compiles this file too.</summary>
internal static class MarkRules
{
    /// <summary>The remedy that always keeps a stored book readable.</summary>
    public const string Removal = "Or remove the attribute, which leaves the book working as it did.";

    private const string Personal = "PersonalDataAttribute";

    /// <param name="attribute">The name of the attribute's class.</param>
    /// <param name="target">What it stands on, for the message.</param>
    /// <param name="uses">Its place and role in each type that declares or inherits it.</param>
    /// <returns>A warning with the remedy; null if it takes effect, or if nothing is known about its use.</returns>
    public static string? Judge(string attribute, string target, IReadOnlyCollection<(MarkPlace Place, MarkRole Role)> uses)
    {
        var advice = attribute == Personal && uses.Any(use => use.Role == MarkRole.InEvent)
            ? "Only the members of an event itself are encrypted, so this value is stored in plain text. Mark the whole member of the " +
                "event, and redact the events that are stored"
            : uses.Count == 0 || uses.Any(use => TakesEffect(attribute, use.Place, use.Role)) ? null : AdviceFor(attribute);
        return advice is null ? null : $"[{attribute.Replace("Attribute", "")}] on '{target}' has no effect. {advice}.";
    }

    /// <summary>Whether results can be wrong if an attribute has no effect, so that the book must not open.</summary>
    public static bool Matters(string attribute) => attribute is Personal or "DataSubjectAttribute" or "TagAttribute" or "UniqueAttribute"
        or "AggregateAttribute" or "InternalCommandAttribute" or "KeyedByAttribute" or "FixedKeyAttribute" or "PreparedAttribute";

    /// <summary>The role of the types that a member holds.</summary>
    public static MarkRole RoleInside(MarkRole owner, bool isPersonal) => owner switch
    {
        MarkRole.Event when isPersonal => MarkRole.InProtected,
        MarkRole.Event or MarkRole.InEvent => MarkRole.InEvent,
        MarkRole.Command or MarkRole.Result or MarkRole.InProtected => MarkRole.InProtected,
        _ => MarkRole.InState,
    };

    /// <summary>Whether two names in the source mean one member, as those of a property, its field and its parameter do.</summary>
    public static bool AreOneName(string one, string other) => string.Equals(Plain(one), Plain(other), StringComparison.OrdinalIgnoreCase);

    /// <summary>A name without the interface of an explicit implementation, and without the prefix of a field.</summary>
    public static string Plain(string name) => name.Split('.').Last().TrimStart('_');

    /// <summary>An attribute that is not listed takes effect nowhere, so that a new one cannot be ignored in silence.</summary>
    private static bool TakesEffect(string attribute, MarkPlace place, MarkRole role)
    {
        var isProperty = place is MarkPlace.Property or MarkPlace.UnstoredProperty;
        var isOnType = place is MarkPlace.Type or MarkPlace.BaseType;
        var isValue = role is MarkRole.Event or MarkRole.Command or MarkRole.Result;
        return attribute switch
        {
            Personal => role == MarkRole.InProtected ? place != MarkPlace.Nowhere
                : isValue && place is MarkPlace.Property or MarkPlace.OtherMember,
            "DerivedValueAttribute" => isProperty || place == MarkPlace.OtherMember,
            "DataSubjectAttribute" => isValue && isProperty,
            "TagAttribute" => role == MarkRole.Event && (isProperty || isOnType),
            "UniqueAttribute" => role is MarkRole.State or MarkRole.DerivedState && isProperty,
            "EventTypeAttribute" => role == MarkRole.Event && place == MarkPlace.Type,
            "AggregateAttribute" or "HarmlessChangeAttribute" or "OverwrittenAttribute" =>
                role == MarkRole.State && place == MarkPlace.Type,
            "InternalCommandAttribute" => role == MarkRole.Command && isOnType,
            "ProjectionAttribute" or "ReactionAttribute" => role == MarkRole.Service && place == MarkPlace.Type,
            "AuthorizesAttribute" or "ReceivesEngineEventsAttribute" => role == MarkRole.Service && isOnType,
            "DaybookEditionAttribute" or "DaybookHandlerAttribute" => place == MarkPlace.Type, // any class may hold handlers
            "KeyedByAttribute" or "FixedKeyAttribute" => place == MarkPlace.StateParameter,
            "PreparedAttribute" => place == MarkPlace.PreparedParameter,
            _ => false,
        };
    }

    private static string AdviceFor(string attribute) => attribute switch
    {
        Personal => "Put it on the property of an event, command or result that holds the value. The type must have no [JsonConverter]",
        "DataSubjectAttribute" => "Put it on a public property of the event, command or result itself",
        "DerivedValueAttribute" => "Put it on a computed property that is not static",
        "TagAttribute" => "Put it on an event, or on a public property of the event itself",
        "UniqueAttribute" => "Put it on a public property of the state itself, which may be computed from its other members",
        "EventTypeAttribute" => "It is not inherited. Put it on each event type that is not abstract",
        "AggregateAttribute" => "It is not inherited. Put it on the state that has the Create methods. If the book has streams of that " +
            "state, name the category that they have",
        "HarmlessChangeAttribute" => "It is not inherited. Put it on the state that has the Create methods",
        "InternalCommandAttribute" => "Put it on a command or its base class",
        "ProjectionAttribute" or "ReactionAttribute" => "It is not inherited. Put it on the projection or reaction that is registered",
        "DaybookEditionAttribute" => "Derived classes do not inherit it. Put it on each of them, or on the assembly",
        "ReceivesEngineEventsAttribute" => "Put it on a projection or reaction, its base class, or the selector of an outlet",
        "AuthorizesAttribute" => "Put it on a behavior or its base class",
        "KeyedByAttribute" or "FixedKeyAttribute" => "Put it on a parameter of a handler that takes a state",
        "PreparedAttribute" => "Put it on the parameter of a handler that takes the prepared value",
        _ => "Remove it",
    };
}
