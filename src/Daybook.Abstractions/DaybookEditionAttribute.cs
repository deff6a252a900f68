namespace Daybook;

/// <summary>Acknowledges that the types of an assembly or a class follow the rules of edition 1, which were optional up to 0.6.0. It
/// selects no behavior. It is needed only once, and only if the first start on a book of such a release asks for it.</summary>
/// <remarks>
/// <c>&lt;DaybookEdition&gt;1&lt;/DaybookEdition&gt;</c> in a project file adds this attribute to the assembly. On a class, it applies to
/// that class and its nested types.
/// </remarks>
/// <param name="edition">1. Any other value fails the start.</param>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class, Inherited = false)]
public sealed class DaybookEditionAttribute(int edition) : Attribute
{
    /// <summary>The edition's number.</summary>
    public int Edition => edition;
}
