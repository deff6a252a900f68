using System.Collections.Immutable;
using Daybook.Core.Log;
using Daybook.Projections;

namespace Daybook.Testing.Tests.Lives;

[EventType("life.registered")]
public sealed record Registered([PersonalData] string? Email);

public sealed record Customer([Unique("taken")] string? Email)
{
    public static Customer Create(Registered e) => new(e.Email);

    public Customer Apply(Registered e) => this with { Email = e.Email };
}

public sealed record Register(string Customer, [PersonalData] string Email);

public static class CustomerHandlers
{
    public static Decision Handle(Register c, Customer? customer) => Decision.Emit(new Registered(c.Email));
}

public sealed record Contact(string? Email);

[Projection("contacts", Version = 1)]
public sealed class Contacts : IDocumentProjection<Contact>
{
    public IEnumerable<string> KeysOf(ProjectedEvent projected) => projected.Body switch
    {
        Registered => [projected.Recorded.Stream.Value],
        DataSubjectForgotten forgotten => [forgotten.Subject],
        _ => [],
    };

    public Contact? Apply(string key, Contact? document, ProjectedEvent projected) => projected.Body is Registered e ? new(e.Email) : null;
}

/// <summary>Personal data and unique values: few addresses for a few customers, who are forgotten one after the other.</summary>
internal sealed class Customers(Scope scope) : Feature
{
    private const int Active = 3;

    private static readonly string s_group = KeysInPartition("g", PlacementRule.ByKeyPrefix(Grouping.Separator)).First();
    private static readonly string[] s_keys = [.. KeysInPartition($"{s_group}{Grouping.Separator}c", PlacementRule.Spread).Take(500)];

    private ImmutableSortedDictionary<int, string> _emails = ImmutableSortedDictionary<int, string>.Empty;

    /// <summary>A partition with personal data cannot be truncated, so all customers are in the first one, unless their tenant is a
    /// group.</summary>
    public static PartitionId Partition => default;

    /// <summary>The key prefix of all customers.</summary>
    public static string Group => s_group;

    public static StreamId StreamOf(int customer) => StreamId.For("customer", s_keys[customer]);

    public override void AddHandlers(DaybookBuilder book, int release) => book.AddHandlers(typeof(CustomerHandlers));

    public override void AddConsumers(DaybookBuilder book, int release, Outside outside) => book.AddProjection<Contacts, Contact>();

    public override (object Command, string Outcome) Next(Random random, Situation now, int ticket)
    {
        var forgotten = now.Forgotten[scope];
        var customer = random.Next(Math.Max(0, forgotten - 1), forgotten + Active);
        if (customer < forgotten)
            return (new Register(s_keys[customer], "returning@example.org"), "forgotten");
        var register = new Register(s_keys[customer], $"{random.Next(Active + 1)}@example.org");
        if (_emails.Any(other => other.Key >= forgotten && other.Key != customer && other.Value == register.Email))
            return (register, "taken");
        _emails = _emails.SetItem(customer, register.Email);
        return (register, "accepted");
    }

    public override async Task CompareAsync(Inspection inspection)
    {
        var forgotten = inspection.Now.Forgotten[scope];
        for (var customer = 0; customer < forgotten + Active; customer++)
        {
            var email = customer < forgotten ? null : _emails.GetValueOrDefault(customer);
            inspection.Expect("customer", s_keys[customer], email, (await inspection.StateAsync<Customer>(s_keys[customer]))?.Email);
            inspection.ExpectDocument<Contact>("contacts", StreamOf(customer).Value, email, document => document?.Email);
        }
    }

    private static IEnumerable<string> KeysInPartition(string start, PlacementRule rule)
    {
        var map = new PartitionMap(Layout.MostPartitions, rule);
        return Enumerable.Range(0, int.MaxValue).Select(number => $"{start}{number}")
            .Where(key => Scope.All.All(each => map.Of(StreamId.For("customer", each.Stored(key))) == Partition));
    }
}
