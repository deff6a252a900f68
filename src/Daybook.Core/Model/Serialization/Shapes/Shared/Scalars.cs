namespace Daybook.Core.Model;

/// <summary>The single values that JSON stores without a converter, and which of them can be read as another.</summary>
internal static class Scalars
{
    private static readonly string[] s_fractions = ["Half", "float", "double", "decimal"];

    private static readonly string[] s_texts =
        ["string", "char", "Guid", "DateTime", "DateTimeOffset", "DateOnly", "TimeOnly", "TimeSpan", "Uri", "Version"];

    /// <summary>The bits of each integer's largest value, and whether it may be negative.</summary>
    private static readonly Dictionary<string, (int Bits, bool IsSigned)> s_integers = new(StringComparer.Ordinal)
    {
        ["sbyte"] = (7, true),
        ["byte"] = (8, false),
        ["short"] = (15, true),
        ["ushort"] = (16, false),
        ["int"] = (31, true),
        ["uint"] = (32, false),
        ["long"] = (63, true),
        ["ulong"] = (64, false),
        ["Int128"] = (127, true),
        ["UInt128"] = (128, false),
    };

    public static bool Contains(string name) => name == "bool" || IsNumber(name) || IsText(name);

    public static bool IsInteger(string name) => s_integers.ContainsKey(name);

    public static bool IsFraction(string name) => Array.IndexOf(s_fractions, name) >= 0;

    public static bool IsStruct(string name) => Contains(name) && name is not ("string" or "Uri" or "Version");

    public static bool IsNumber(string name) => IsInteger(name) || IsFraction(name);

    public static bool IsTime(string name) => name is "DateTime" or "DateTimeOffset" or "DateOnly" or "TimeOnly" or "TimeSpan";

    /// <summary>Whether every stored value keeps its meaning when it is read as another type.</summary>
    public static bool Reads(string stored, string code)
    {
        if (stored == code || (code == "string" && IsText(stored)) || (stored == "float" && code == "double"))
            return true;
        if (!s_integers.TryGetValue(stored, out var from))
            return false;
        return s_integers.TryGetValue(code, out var to)
            ? to.Bits >= from.Bits && (to.IsSigned || !from.IsSigned)
            : (code == "decimal" && from.Bits <= 64) || (code == "double" && from.Bits <= 32);
    }

    private static bool IsText(string name) => Array.IndexOf(s_texts, name) >= 0;
}
