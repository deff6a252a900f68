namespace Daybook.Scheduling;

/// <summary>Allows code to start work outside a job. That is for the commit path, the sessions of protocol clients, and work whose result
/// or error reaches a waiting caller.</summary>
/// <param name="reason">Says who notices if the work fails or hangs.</param>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class | AttributeTargets.Struct | AttributeTargets.Method
    | AttributeTargets.Constructor | AttributeTargets.Property)]
internal sealed class UnsupervisedAttribute(string reason) : Attribute
{
    public string Reason => reason;
}
