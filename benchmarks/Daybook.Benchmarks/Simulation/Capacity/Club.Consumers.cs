using Daybook.Projections;
using Daybook.Reactions;

namespace Daybook.Benchmarks.Simulation.Capacity;

internal static partial class Club
{
    private sealed record Balance(long Amount, long Version);

    private sealed record Contact(string Email);

    private sealed record Activity(int Events);

    [Projection("balances", RepliesWait = true)]
    private class Balances : IDocumentProjection<Balance>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent e) => e.Body is Opened or Booked ? [e.Recorded.Stream.Value] : [];

        public Balance? Apply(string key, Balance? balance, ProjectedEvent e) =>
            new(e.Body is Booked booked ? balance!.Amount + booked.Amount : 0, e.Recorded.Version.Value);
    }

    [Projection("contacts")]
    private class Contacts : IDocumentProjection<Contact>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent e) => e.Body is Joined ? [e.Recorded.Stream.Value] : [];

        public Contact? Apply(string key, Contact? contact, ProjectedEvent e) => new(((Joined)e.Body).Email);
    }

    [Projection("activities")]
    private class Activities : IDocumentProjection<Activity>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent e) => [e.Recorded.Stream.Value];

        public Activity? Apply(string key, Activity? activity, ProjectedEvent e) => new((activity?.Events ?? 0) + 1);
    }

    [Projection("balances", RepliesWait = true, Order = ProjectionOrder.ByPartition)]
    private sealed class BalancesByPartition : Balances;

    [Projection("contacts", Order = ProjectionOrder.ByPartition)]
    private sealed class ContactsByPartition : Contacts;

    [Projection("activities", Order = ProjectionOrder.ByPartition)]
    private sealed class ActivitiesByPartition : Activities;

    [Reaction("sponsor_bonus")]
    private sealed class SponsorBonus : IReaction
    {
        public bool Concerns(ProjectedEvent e) => e.Body is Joined;

        public async ValueTask ReactAsync(ReactionContext context, CancellationToken cancellationToken) =>
            await context.SendAsync(new Deposit(((Joined)context.Event).Sponsor, 5), cancellationToken: cancellationToken);
    }
}
