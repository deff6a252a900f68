namespace Daybook.Core.Operations;

/// <summary>How the commands of one second went.</summary>
/// <param name="Accepted">How many were accepted.</param>
/// <param name="Refused">How many were rejected or in conflict.</param>
/// <param name="Failed">How many failed, or are in doubt.</param>
/// <param name="Median">Half of them took no longer, in milliseconds.</param>
/// <param name="P99">99 of 100 took no longer, in milliseconds.</param>
internal readonly record struct CommandRate(int Accepted, int Refused, int Failed, double Median, double P99);

/// <summary>Counts commands by second, and their durations in steps of a tenth. Not safe for several threads.</summary>
/// <param name="length">How many seconds are kept.</param>
internal sealed class CommandRates(int length)
{
    private const double Step = 1.1;
    private const double Shortest = 0.001;

    /// <summary>From a microsecond to over a minute.</summary>
    private const int Steps = 190;

    private readonly Slot[] _slots = new Slot[length];

    /// <param name="second">The present second, from any beginning.</param>
    /// <param name="outcome">As the meter names it.</param>
    /// <param name="milliseconds">What the command took.</param>
    public void Add(long second, string? outcome, double milliseconds)
    {
        ref var slot = ref _slots[second % length];
        if (slot.Second != second || slot.Durations is null)
            slot = new Slot { Second = second, Durations = slot.Durations ?? new int[Steps] };
        if (slot.Accepted + slot.Refused + slot.Failed == 0)
            Array.Clear(slot.Durations);
        slot.Durations[milliseconds <= Shortest ? 0 : Math.Min(Steps - 1, (int)Math.Ceiling(Math.Log(milliseconds / Shortest, Step)))]++;
        if (outcome == "accepted")
            slot.Accepted++;
        else if (outcome is "rejected" or "conflict")
            slot.Refused++;
        else
            slot.Failed++;
    }

    /// <summary>The last whole seconds, oldest first.</summary>
    /// <param name="second">The present second.</param>
    /// <param name="count">How many; fewer than are kept.</param>
    public CommandRate[] Until(long second, int count)
    {
        var rates = new CommandRate[count];
        for (var i = 0; i < rates.Length; i++)
            rates[i] = Sum(second - rates.Length + i, second - rates.Length + i);
        return rates;
    }

    /// <summary>All commands from one second to another.</summary>
    public CommandRate Sum(long first, long last)
    {
        Span<int> durations = stackalloc int[Steps];
        var (accepted, refused, failed) = (0, 0, 0);
        for (var second = Math.Max(first, 0); second <= last; second++)
        {
            if (_slots[second % length] is not { Durations: { } counted } slot || slot.Second != second)
                continue;
            (accepted, refused, failed) = (accepted + slot.Accepted, refused + slot.Refused, failed + slot.Failed);
            for (var i = 0; i < Steps; i++)
                durations[i] += counted[i];
        }
        return new CommandRate(accepted, refused, failed, Quantile(durations, accepted + refused + failed, 0.5),
            Quantile(durations, accepted + refused + failed, 0.99));
    }

    private static double Quantile(ReadOnlySpan<int> durations, int count, double share)
    {
        if (count == 0)
            return 0;
        var (left, i) = ((int)Math.Ceiling(count * share), 0);
        for (left -= durations[0]; left > 0; left -= durations[i])
            i++;
        return Math.Round(Shortest * Math.Pow(Step, i), 3);
    }

    private struct Slot
    {
        public long Second;
        public int Accepted;
        public int Refused;
        public int Failed;
        public int[]? Durations;
    }
}
