using Daybook.Core.Tests.Engine;
using Daybook.Servers;
using Daybook.Subjects;

namespace Daybook.Core.Tests.Subjects;

/// <summary>What a book reports after all its keys were lost.</summary>
public sealed class MissingKeyTests
{
    private readonly Shop _shop = new();
    private readonly MemorySubjectKeyStore _empty = new();

    [Fact]
    public async Task Messages_name_twenty_subjects_and_the_list_has_all_until_they_are_forgotten()
    {
        string[] customers = [.. Enumerable.Range(10, 22).Select(number => $"{number}")];
        await using (var book = await _shop.OpenAsync())
        {
            foreach (var customer in customers)
                await book.Send(new Register(customer, "Ann", "Bonn"));
            Assert.Empty(await book.Admin.FindMissingSubjectKeysAsync());
        }
        using var log = new LogLines();
        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await WithoutKeys().AddAggregate<Customer>().OpenAsync(logging: log));
        Assert.All([refused.Message, Assert.Single(log.Lines, line => line.Contains("lacks the keys", StringComparison.Ordinal))],
            text => Assert.Matches("'customer/10', .* 'customer/29' and 2 more.*FindMissingSubjectKeysAsync", text));

        await using var opened = await WithoutKeys().AddAggregate<Customer>().AllowMissingSubjectKeys().OpenAsync();
        var missing = await opened.Admin.FindMissingSubjectKeysAsync();
        Assert.Equal(customers.Select(customer => StreamId.For("customer", customer)), missing);
        foreach (var subject in missing)
            await opened.PersonalData.ForgetAsync(subject);
        Assert.Empty(await opened.Admin.FindMissingSubjectKeysAsync());
    }

    [Fact]
    public async Task Unreadable_aggregate_is_one_conflict_however_many_unique_values_it_has()
    {
        await using (var book = await _shop.OpenAsync())
            await book.Send(new Register("ann", "Ann", "Bonn"));
        await using var opened = await WithoutKeys().AddAggregate<UniqueCustomer>().AllowMissingSubjectKeys().OpenAsync();
        var conflict = Assert.Single((await opened.Admin.BackfillUniqueValuesAsync()).Conflicts);
        Assert.Equal((UniqueConflictKind.Unreadable, Shop.Ann), (conflict.Kind, conflict.Aggregate));
    }

    private DaybookBuilder WithoutKeys() => new DaybookBuilder()
        .UseLedgers(_ => new(_shop.Ledgers)).UseCoordinator(_ => new(_shop.Coordinator)).UseSubjectKeys(_empty)
        .Configure(options => options.Partitions = 3);

    [Aggregate("customer")]
    internal sealed record UniqueCustomer([Unique] string? Name, [Unique] string City)
    {
        public static UniqueCustomer Create(Registered e) => new(e.Name, e.City);
    }
}
