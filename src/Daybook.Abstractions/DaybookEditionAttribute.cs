namespace Daybook;

/// <summary>Selects the edition whose rules apply to an assembly or a class. In an edition, Daybook uses fixed defaults and fails at
/// startup where it would otherwise guess what the code means.</summary>
/// <remarks>
/// <c>&lt;DaybookEdition&gt;1&lt;/DaybookEdition&gt;</c> in a project file adds this attribute to the assembly. On a class, it overrides
/// the assembly's edition for that class and its nested types. Derived classes do not inherit it.
/// </remarks>
/// <param name="edition">1, or 0 for the rules without an edition. Any other value fails the start.</param>
[AttributeUsage(AttributeTargets.Assembly | AttributeTargets.Class, Inherited = false)]
public sealed class DaybookEditionAttribute(int edition) : Attribute
{
    /// <summary>The edition's number; 0 for the rules without an edition.</summary>
    public int Edition => edition;
}
