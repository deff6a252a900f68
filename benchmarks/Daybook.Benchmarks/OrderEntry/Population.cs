using System.Collections.Immutable;

namespace Daybook.Benchmarks.OrderEntry;

/// <summary>The initial rows, which are the same for every system.</summary>
internal sealed class Population(DataScale scale)
{
    public const int FirstPayment = 1000;

    public DataScale Scale => scale;

    public long DistrictYtd => (long)FirstPayment * scale.Customers;

    public static Site Site(int w, int d)
    {
        var dice = new Dice(w * 100 + d);
        return new(dice.Text(6, 10), dice.Text(41, 71), dice.Between(0, 2000));
    }

    public IEnumerable<(int I, Article Article)> Items()
    {
        var dice = new Dice(1);
        for (var i = 1; i <= scale.Items; i++)
            yield return (i, new(dice.Text(14, 24), dice.Between(100, 10000), dice.Data()));
    }

    public IEnumerable<(int W, int I, int Quantity, string Infos, string Data)> Stocks()
    {
        var dice = new Dice(2);
        for (var w = 1; w <= scale.Warehouses; w++)
            for (var i = 1; i <= scale.Items; i++)
                yield return (w, i, dice.Between(10, 100), dice.Text(240, 240), dice.Data());
    }

    public IEnumerable<(int W, int D, int C, Person Person, string Data)> Customers()
    {
        var dice = new Dice(3);
        foreach (var (w, d) in scale.Districts)
            for (var c = 1; c <= scale.Customers; c++)
            {
                var last = Dice.LastName(c <= scale.Names ? c - 1 : dice.Skewed(255, 20, 0, scale.Names - 1));
                var person = new Person(dice.Text(8, 16), last, dice.Text(59, 89), dice.Percent(10), dice.Between(0, 5000));
                yield return (w, d, c, person, dice.Text(300, 500));
            }
    }

    public IEnumerable<(int W, int D, int O, int C, int? Carrier, ImmutableArray<Line> Lines)> Orders()
    {
        var dice = new Dice(4);
        foreach (var (w, d) in scale.Districts)
        {
            var customers = Enumerable.Range(1, scale.Customers).ToArray();
            dice.Random.Shuffle(customers);
            for (var n = 1; n <= scale.Customers; n++)
            {
                var done = n <= scale.DeliveredAtFirst;
                yield return (w, d, n, customers[n - 1], done ? dice.Between(1, 10) : null, [.. Enumerable.Range(0, dice.Between(5, 15))
                    .Select(_ => new Line(w, dice.Between(1, scale.Items), 5, done ? 0 : dice.Between(1, 999999), dice.Text(24, 24)))]);
            }
        }
    }
}
