using System.Reflection;

namespace Daybook.Core.Model;

/// <summary>What is known about whether a behavior authorizes.</summary>
/// <param name="Type">Its class.</param>
internal readonly record struct BehaviorRole(Type Type)
{
    /// <summary>Null if the behavior declares nothing.</summary>
    public bool? Declared => Type.GetCustomAttribute<AuthorizesAttribute>(inherit: true)?.Value;

    /// <summary>Whether it must run, and succeed, even for a retry.</summary>
    public bool Authorizes => Declared ?? AuthorizationWords.Suggest(Type.Name);

    /// <summary>Null if the behavior declares its role.</summary>
    public Guess? Guess => Declared is not null ? null : new($"{Type}",
        Authorizes ? "it checks access, judging by its name" : "the name of a rejection or exception decides whether it has denied access",
        "Mark it with [Authorizes] if a retry must not get past its failures, and otherwise with [Authorizes(false)]");

    /// <summary>Whether only releases up to 0.2.0 take it for authorization.</summary>
    public bool AuthorizedFormerly => Declared is null && AuthorizationWords.SuggestedFormerly(Type.Name);
}
