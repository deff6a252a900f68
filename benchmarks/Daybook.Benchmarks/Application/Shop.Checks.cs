using Daybook.Projections;

namespace Daybook.Benchmarks.Application;

internal static partial class Shop
{
    private interface IChecked
    {
        Type Event { get; }

        void AddTo(DaybookBuilder book);

        /// <summary>How many events its documents have counted, and the sum of their numbers.</summary>
        Task<(long Count, long Sum)> TotalAsync(Book book);
    }

    /// <summary>How many events so many orders cause, without their timers.</summary>
    public static long EventsOf(long orders) => ExpectedOf(orders).Values.Sum(total => total.Count);

    /// <summary>Describes the read models that lack an event, or have one twice. Two of them count the commands of reactions.</summary>
    public static async Task<List<string>> CompareAsync(Book book, long orders)
    {
        var (expected, wrong) = (ExpectedOf(orders), new List<string>());
        foreach (var model in ReadModels())
        {
            var (found, right) = (await model.TotalAsync(book), expected.GetValueOrDefault(model.Event));
            if (found != right)
                wrong.Add($"The read model {model.GetType().Name} has the count and sum {found} instead of {right}.");
        }
        return wrong;
    }

    private static Dictionary<Type, (long Count, long Sum)> ExpectedOf(long orders)
    {
        var totals = new Dictionary<Type, (long Count, long Sum)>();
        for (var number = 0L; number < orders; number++)
        {
            var second = SecondEvent(number, "");
            Add(number, typeof(Placed), second.GetType());
            if (second is not (Paid or Shipped))
                Add(number, typeof(Credited));
            if (HasNewCustomer(number))
                Add(number, typeof(Registered), typeof(Credited));
            if (HasGift(number))
                Add(number, typeof(Moved), typeof(Moved));
        }
        return totals;

        void Add(long number, params ReadOnlySpan<Type> events)
        {
            foreach (var type in events)
            {
                var (count, sum) = totals.GetValueOrDefault(type);
                totals[type] = (count + 1, sum + number);
            }
        }
    }

    /// <summary>Each projection needs its own type of document.</summary>
    private sealed record Tally<TProjection>(long Count, long Sum, string? Text);

    private abstract class Tallying<TSelf, TEvent>(Func<TEvent, string> keyOf, Func<TEvent, string?>? textOf = null)
        : IDocumentProjection<Tally<TSelf>>, IChecked
        where TSelf : Tallying<TSelf, TEvent>
        where TEvent : INumbered
    {
        public Type Event => typeof(TEvent);

        public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body is TEvent e ? [keyOf(e)] : [];

        public Tally<TSelf>? Apply(string key, Tally<TSelf>? document, ProjectedEvent projected) => projected.Body is TEvent e
            ? new((document?.Count ?? 0) + 1, (document?.Sum ?? 0) + e.Number, textOf?.Invoke(e))
            : document;

        public void AddTo(DaybookBuilder book) => book.AddProjection<TSelf, Tally<TSelf>>();

        public async Task<(long Count, long Sum)> TotalAsync(Book book)
        {
            var (count, sum) = (0L, 0L);
            await foreach (var (_, tally) in book.ReadModel<Tally<TSelf>>().QueryAsync())
            {
                if (textOf is null || tally.Text is { Length: > 0 })
                    (count, sum) = (count + tally.Count, sum + tally.Sum);
            }
            return (count, sum);
        }
    }
}
