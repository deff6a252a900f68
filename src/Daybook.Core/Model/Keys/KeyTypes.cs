using System.Runtime.CompilerServices;

namespace Daybook.Core.Model;

/// <summary>What the type of a key says about the aggregate that it names.</summary>
internal static class KeyTypes
{
    /// <summary>Whether a key has the type of a key property, or is a tuple with the types of several.</summary>
    public static bool Match(Type[] declared, object key)
    {
        if (declared is [var only])
            return only.IsInstanceOfType(key);
        if (key is not ITuple parts || parts.Length != declared.Length)
            return false;
        for (var i = 0; i < declared.Length; i++)
        {
            if (!declared[i].IsInstanceOfType(parts[i]))
                return false;
        }
        return true;
    }

    /// <summary>Whether the application has defined the type of a key, unlike that of a string or a number.</summary>
    public static bool IsTypedId(object key) => key is not (string or ITuple) && (key is Enum || KeyFormats.Of(key.GetType()) is null);
}
