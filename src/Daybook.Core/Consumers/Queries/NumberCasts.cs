namespace Daybook.Projections.Queries;

/// <summary>What casts between numbers, characters and enums do to values.</summary>
internal static class NumberCasts
{
    public static bool IsNumber(Type type) => Type.GetTypeCode(type) is >= TypeCode.Char and <= TypeCode.Decimal;

    /// <summary>The magnitude below which a cast keeps every value: infinite if it keeps all, and 0 if it may change any.</summary>
    public static double ExactBelow(Type source, Type target) => (Type.GetTypeCode(source), Type.GetTypeCode(target)) switch
    {
        var (from, to) when from == to => double.PositiveInfinity,
        (TypeCode.Single, TypeCode.Double) => double.PositiveInfinity,
        ( >= TypeCode.Single, _) => 0,
        (_, TypeCode.Decimal) or ( <= TypeCode.UInt16, TypeCode.Single) or ( <= TypeCode.UInt32, TypeCode.Double) =>
            double.PositiveInfinity,
        (_, TypeCode.Single) => 1 << 24,
        (_, TypeCode.Double) => 1L << 53,
        var (from, to) => RangeOf(to).Min <= RangeOf(from).Min && RangeOf(from).Max <= RangeOf(to).Max ? double.PositiveInfinity : 0,
    };

    public static (long Min, ulong Max) RangeOf(TypeCode integer) => integer switch
    {
        TypeCode.SByte => (sbyte.MinValue, (ulong)sbyte.MaxValue),
        TypeCode.Byte => (0, byte.MaxValue),
        TypeCode.Int16 => (short.MinValue, (ulong)short.MaxValue),
        TypeCode.UInt16 or TypeCode.Char => (0, ushort.MaxValue),
        TypeCode.Int32 => (int.MinValue, int.MaxValue),
        TypeCode.UInt32 => (0, uint.MaxValue),
        TypeCode.Int64 => (long.MinValue, long.MaxValue),
        _ => (0, ulong.MaxValue),
    };
}
