using Daybook.Core.Consumers;
using Daybook.Reactions;

namespace Daybook.Hosting.Tests.Consumers;

/// <summary>A new kind of consumer cannot bypass <see cref="ConsumerContractTests"/> or the manual.</summary>
[Integration]
public sealed class ConsumerKindTests
{
    [Fact]
    public void Every_kind_is_under_contract()
    {
        var declared = typeof(ConsumerKind).GetFields().Select(field => (ConsumerKind)field.GetValue(null)!).ToHashSet();
        Assert.Equal(declared, [.. ConsumerKind.All]);
        Assert.Equal(declared, [.. Subject.All.Values.Select(subject => subject.Kind)]);
    }

    [Fact]
    public async Task Every_class_of_side_effect_is_under_contract_as_the_kind_that_it_declares()
    {
        var untested = typeof(SideEffect).Assembly.GetTypes().Where(type => type.IsSubclassOf(typeof(SideEffect))).ToHashSet();
        foreach (var subject in Subject.All.Values.Where(subject => subject.Add is not null).DistinctBy(subject => subject.Kind))
        {
            await using var bed = await new ConsumerBed(subject, null).RestartAsync();
            var open = bed.Book.ReadModels.Opened().Projections.Single(each => each.Writer.Projection.Name == subject.Name);
            Assert.Equal(subject.Kind, open.Kind);
            untested.Remove(open.Writer.GetType());
        }
        Assert.Empty(untested);
    }

    [Fact]
    public void The_manual_shows_the_declared_differences() => Assert.All(ConsumerKind.All, kind => Assert.Contains(
        $"| {kind.Name} | {string.Join(" | ", Enum.GetValues<ConsumerTraits>()[1..].Select(trait => kind.Has(trait) ? "yes" : "no"))} |",
        Checkout.Read("docs", "reference", "consumers.md"), StringComparison.Ordinal));
}
