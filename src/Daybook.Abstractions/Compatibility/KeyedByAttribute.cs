using System.ComponentModel;
using System.Runtime.CompilerServices;

namespace Daybook;

public sealed partial class KeyedByAttribute
{
    /// <summary>Takes the aggregate's key from one property of the command.</summary>
    /// <param name="property">The name of a property of the command.</param>
    [EditorBrowsable(EditorBrowsableState.Never), OverloadResolutionPriority(-1)]
    public KeyedByAttribute(string property)
        : this([property])
    {
    }

    /// <summary>The first of the <see cref="Properties"/>; empty if there is none.</summary>
    [EditorBrowsable(EditorBrowsableState.Never)]
    public string Property => Properties is [var first, ..] ? first : "";
}
