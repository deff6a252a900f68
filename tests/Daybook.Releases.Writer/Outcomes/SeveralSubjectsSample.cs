using Daybook.Releases.Removals;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Outcomes;

public sealed record Merge(string First, string Second, bool IsAllowed);

public sealed record Merger(string Buyers);

public static class MergeHandlers
{
    public static Decision<Merger> Handle(Merge command, Order first, Order second) => command.IsAllowed
        ? Decision.Nothing.Return(new Merger($"{first.Buyer} and {second.Buyer}"))
        : Decision.Reject("other-buyer", $"{first.Buyer} is not {second.Buyer}.");
}

/// <summary>Details and a result that are encrypted for two data subjects. The second subject of one detail is forgotten.</summary>
internal sealed class SeveralSubjectsSample(string folder) : Sample(folder)
{
    public override IEnumerable<Step> Steps =>
    [
        Step.Of(1, new Place("o1", "Ada Lovelace", "", 1)),
        Step.Of(2, new Place("o2", "Grace Hopper", "", 2)),
        Step.Of(3, new Place("o3", "Alan Turing", "", 3)),
        Step.Of(4, new Merge("o1", "o2", IsAllowed: false)),
        Step.Of(5, new Merge("o1", "o2", IsAllowed: true)),
        Step.Of(6, new Merge("o1", "o3", IsAllowed: false)),
    ];

    public override Step Next => Step.Of(9000, new Place("o4", "Edsger Dijkstra", "", 4));

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(OrderHandlers)).AddHandlers(typeof(MergeHandlers));

    protected override async Task WriteAsync()
    {
        await base.WriteAsync();
        await using var book = await OpenAsync();
        await book.PersonalData.ForgetAsync(StreamId.For("order", "o3"));
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in (string[])["o1", "o2", "o3", "o4"])
            yield return await book.StateAsync<Order>(key);
    }
}
