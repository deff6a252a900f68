using System.Numerics;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Keys;

/// <summary>An aggregate for every type of key, and for the values whose text is easy to get wrong. Each has a different sum.</summary>
internal sealed class KeysSample(string folder) : Sample(folder)
{
    private static readonly Func<int, (object Key, Step Step)>[] s_cells =
    [
        .. Cells(["plain", "ü 😀/x"], (string key, int n) => new ByString(key, n)),
        .. Cells([new Guid("11111111-2222-3333-4444-555555555555")], (Guid key, int n) => new ByGuid(key, n)),
        .. Cells([17, -4], (int key, int n) => new ByInt(key, n)),
        .. Cells([long.MinValue], (long key, int n) => new ByLong(key, n)),
        .. Cells([1.5m, 2.50m, 100.00m, 300m], (decimal key, int n) => new ByDecimal(key, n)),
        .. Cells([0.1, 1e21, -0.0], (double key, int n) => new ByDouble(key, n)),
        .. Cells([0.3f], (float key, int n) => new ByFloat(key, n)),
        .. Cells(['c'], (char key, int n) => new ByChar(key, n)),
        .. Cells([new(2026, 3, 1)], (DateOnly key, int n) => new ByDay(key, n)),
        .. Cells([new(10, 20), new(11, 21, 5)], (TimeOnly key, int n) => new ByClock(key, n)),
        .. Cells(
            [
                new(2026, 3, 1, 10, 0, 0, DateTimeKind.Utc), new(2026, 3, 2, 10, 0, 0, 250, DateTimeKind.Utc),
                new(2026, 3, 3, 10, 0, 0, DateTimeKind.Unspecified), new(2026, 3, 4, 0, 0, 0, DateTimeKind.Local),
                new(2026, 3, 5, 10, 0, 0, DateTimeKind.Local), new(2026, 3, 5, 11, 0, 0, DateTimeKind.Local),
            ],
            (DateTime key, int n) => new ByTime(key, n)),
        .. Cells(
            [
                new(2026, 4, 1, 10, 0, 0, TimeSpan.Zero), new(2026, 4, 2, 10, 0, 0, TimeSpan.FromHours(2)),
                new(2026, 4, 3, 10, 0, 0, 7, TimeSpan.Zero),
            ],
            (DateTimeOffset key, int n) => new ByMoment(key, n)),
        .. Cells([TimeSpan.FromSeconds(90.5)], (TimeSpan key, int n) => new BySpan(key, n)),
        .. Cells([Level.High], (Level key, int n) => new ByEnum(key, n)),
        .. Cells([new(1, 2, 3)], (Version key, int n) => new ByVersion(key, n)),
        .. Cells([BigInteger.Pow(10, 30)], (BigInteger key, int n) => new ByBigInteger(key, n)),
        .. Cells([new("wrapped")], (CellName key, int n) => new ByName(key, n)),
        .. Cells([new(new Guid("21111111-2222-3333-4444-555555555555"))], (CellId key, int n) => new ById(key, n)),
        .. Cells([new(19.00m)], (Rate key, int n) => new ByRate(key, n)),
        .. Cells([99], (int key, int n) => new ByNullable(key, n)),
    ];

    public override IEnumerable<Step> Steps => All.Select(cell => cell.Step);

    public override Step Next => Step.Of(9000, new ByDecimal(2.50m, 1000));

    private static IEnumerable<(object Key, Step Step)> All => s_cells.Select((cell, i) => cell(i + 1));

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(CellHandlers));

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var (key, _) in All)
            yield return await book.StateAsync<Cell>(key);
    }

    /// <summary>For each key, makes the command that adds its number.</summary>
    private static IEnumerable<Func<int, (object, Step)>> Cells<TKey, TCommand>(TKey[] keys, Func<TKey, int, TCommand> command)
        where TKey : notnull
        where TCommand : notnull =>
        keys.Select(key => new Func<int, (object, Step)>(number => (key, Step.Of(number, command(key, number)))));
}
