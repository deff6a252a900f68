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
}
