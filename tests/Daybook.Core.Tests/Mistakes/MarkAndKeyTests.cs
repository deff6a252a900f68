using Daybook.Core.Tests.Engine;
using Daybook.Projections;
using static Daybook.Core.Tests.Mistakes.Mistaken;

namespace Daybook.Core.Tests.Mistakes;

public sealed class MarkAndKeyTests
{
    public interface IParty;

    [Fact]
    public void Misplaced_unique_fails_the_start() =>
        WithState(typeof(Shop)).AssertRefused("[Unique]", "no effect", "remove the attribute");

    [Fact]
    public void Key_of_an_interface_type_fails_the_start() => With(typeof(ByParty)).AssertRefused(
        "[assembly: TrustedKey(typeof(Daybook.Core.Tests.Mistakes.MarkAndKeyTests.IParty))]");

    [Fact]
    public async Task Trusted_key_names_its_stream_as_before()
    {
        await using var book = await With(typeof(ByCode)).OpenAsync();
        await book.Send(new OpenCode(new("x1")));
        Assert.Equal(1, (await book.ReadAsync<Account>("x1")).Version.Value);
    }

    [Fact]
    public async Task Key_that_names_a_stream_of_a_nested_category_fails_its_command()
    {
        await using var book = await WithState(typeof(Account)).AddAggregate<Savings>().OpenAsync();

        var failed = await Assert.ThrowsAsync<DaybookException>(async () => await book.Send(new Open("savings/1")));

        Assert.Contains("belongs to the category 'account/savings'", failed.Message, StringComparison.Ordinal);
        Assert.IsType<Outcome.Accepted>(await book.Send(new Open("savings")));
        Assert.IsType<Outcome.Accepted>(await book.Send(new Open("other/1")));
    }

    [Fact]
    public void Retention_that_would_miss_its_category_or_reach_another_fails_the_start() =>
        WithState(typeof(Account)).AddAggregate<Savings>()
            .WithRetention(policies => policies.Category<Account>(Retention.For(TimeSpan.FromDays(1)))
                .Category<Savings>(Retention.For(TimeSpan.FromDays(1))))
            .AssertRefused("'account/savings' would expire with them", "contains a '/'");

    [Theory, InlineData("acount", null), InlineData(null, "mistakes.payd")]
    public async Task Filter_with_a_misspelled_name_fails_unless_the_name_is_declared(string? category, string? type)
    {
        var filter = new EventFilter { Category = category, Types = type is null ? null : [type] };
        await using var book = await WithState(typeof(Account)).OpenAsync();
        await using var declaring = await WithState(typeof(Account)).AddRawName((category ?? type)!).OpenAsync();

        var failed = await Assert.ThrowsAsync<DaybookException>(async () => await book.Streams.ReadAllAsync(filter: filter).ToListAsync());

        Assert.Contains("Use its stored name", failed.Message, StringComparison.Ordinal);
        Assert.Empty(await declaring.Streams.ReadAllAsync(filter: filter).ToListAsync());
    }

    [Fact]
    public async Task Projection_with_a_misspelled_category_fails_the_start_unless_the_name_is_declared()
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(
            async () => await WithState(typeof(Account)).AddProjection<Plural, Paid>().OpenAsync());

        Assert.Contains("Use its stored name, 'account'", refused.Message, StringComparison.Ordinal);
        await using var book = await WithState(typeof(Account)).AddProjection<Plural, Paid>().AddRawName("accounts").OpenAsync();
    }

    public sealed record Address([Unique] string Street);

    public sealed record Shop(Address Address)
    {
        public static Shop Create(Opened e) => new(new Address(""));
    }

    [Aggregate("account/savings")]
    public sealed record Savings
    {
        public static Savings Create(Opened e) => new();
    }

    public sealed record Code(string Value)
    {
        public bool Equals(Code? other) => other?.Value == Value;

        public override int GetHashCode() => Value.Length;
    }

    public sealed record OpenParty(IParty Account);

    public sealed record OpenCode(Code Account);

    public static class ByParty
    {
        public static Decision Handle(OpenParty c, Account? account) => Decision.Emit(new Opened());
    }

    public static class ByCode
    {
        public static Decision Handle(OpenCode c, Account? account) => Decision.Emit(new Opened());
    }

    [Projection("plural", Categories = ["accounts"])]
    public sealed class Plural : IDocumentProjection<Paid>
    {
        public IEnumerable<string> KeysOf(ProjectedEvent projected) => [];

        public Paid? Apply(string key, Paid? document, ProjectedEvent projected) => document;
    }
}
