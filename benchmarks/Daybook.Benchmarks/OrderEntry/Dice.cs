namespace Daybook.Benchmarks.OrderEntry;

/// <summary>The random values of the workload.</summary>
internal sealed class Dice(int seed)
{
    private static readonly string[] s_syllables = ["BAR", "OUGHT", "ABLE", "PRI", "PRES", "ESE", "ANTI", "CALLY", "ATION", "EING"];

    public Random Random { get; } = new(seed);

    public int Between(int low, int high) => Random.Next(low, high + 1);

    public bool Percent(int share) => Random.Next(100) < share;

    /// <summary>The standard's NURand.</summary>
    public int Skewed(int a, int c, int low, int high) => ((Between(0, a) | Between(low, high)) + c) % (high - low + 1) + low;

    public string Text(int low, int high) => Random.GetString("abcdefghijklmnopqrstuvwxyz012345", Between(low, high));

    public string Data() => Percent(10) ? Text(9, 21) + "ORIGINAL" + Text(9, 21) : Text(26, 50);

    public static string LastName(int n) => s_syllables[n / 100] + s_syllables[n / 10 % 10] + s_syllables[n % 10];
}
