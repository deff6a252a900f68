using System.Collections.Immutable;
using System.Text;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Daybook.Core.Log;
using Daybook.Core.Tests.Engine;
using Daybook.Ledgers;
using Daybook.Memory;

namespace Daybook.Core.Tests.Shapes;

/// <summary>Releases that follow a rollback, an accepted change, or a release on Daybook 0.2.0.</summary>
public sealed partial class HotfixTests
{
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();
    private bool _isShared;

    [Theory]
    [InlineData(false, true)]
    [InlineData(false, false)]
    [InlineData(true, true)]
    public async Task Hotfix_opens_if_the_abandoned_release_stored_nothing_that_it_misreads(bool isShared, bool rollsBack)
    {
        _isShared = isShared;
        await AgreeAsync(new Counted(3));
        await AgreeAsync(new Weighed(4), "b");
        if (rollsBack)
            await ReadAsync<Counted>();
        Assert.Equal(new Hotfix(3, null), await ReadAsync<Hotfix>());
        Assert.Equal(new SecondHotfix(3, null, null), await ReadAsync<SecondHotfix>());
        Assert.Equal(new Weighed(3), await ReadAsync<Weighed>());
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task Hotfix_that_cannot_read_a_stored_value_is_told_of_the_rollback(bool isShared)
    {
        _isShared = isShared;
        await AgreeAsync(new Counted(3));
        await AgreeAsync(new Weighed(2.5m), "b");
        await ReadAsync<Counted>();
        Assert.Contains("a release that was rolled back", await RefusalOfAsync<Hotfix>(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Shared_book_refuses_a_narrowing_while_the_wider_release_may_be_running()
    {
        _isShared = true;
        await AgreeAsync(new Counted(3));
        await ReadAsync<Weighed>();
        await ReadAsync<Counted>();
        await ReadAsync<Weighed>();
        Assert.Contains("is stored as decimal", await RefusalOfAsync<Hotfix>(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Member_of_a_hotfix_is_a_rename_only_if_a_value_has_the_abandoned_member()
    {
        await AgreeAsync(new Counted(3));
        await ReadAsync<Couponed>();
        await ReadAsync<Counted>();
        await ReadAsync<Hotfix>();
        await AgreeAsync(new Couponed(1, "free"), "b");
        await ReadAsync<Counted>();
        Assert.Contains("stored values have \"coupon\"", await RefusalOfAsync<SecondHotfix>(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Releases_that_start_in_turns_stop_adding_records()
    {
        for (var turn = 0; turn < 12; turn++)
        {
            await (await Release<Counted>().OpenAsync()).DisposeAsync();
            await (await Release<Hotfix>().OpenAsync()).DisposeAsync();
        }
        Assert.Equal(18, (await _records.ListAsync(BookKeys.Shapes)).Count);
    }

    [Fact]
    public async Task Accepted_default_covers_no_later_one_and_survives_a_rollback()
    {
        await AgreeAsync(new Counted(3));
        await ReadAsync<InKuna>();
        var id = Acceptance().Match(await RefusalOfAsync<InEuro>()).Groups[1].Value;
        await (await Release<InEuro>().AcceptShape("loan.agreed", id).OpenAsync()).DisposeAsync();
        await ReadAsync<InKuna>();
        Assert.Equal("EUR", (await ReadAsync<InEuro>()).Currency);
        await Assert.ThrowsAsync<DaybookException>(async () => await Release<InDollars>().AcceptShape("loan.agreed", id).OpenAsync());
    }

    [Fact]
    public async Task Shape_without_details_gets_them_at_the_next_opening()
    {
        await AgreeAsync<byte[]>([1, 2]);
        await ForgetDetailsAsync();
        Assert.Equal([1, 2], await ReadAsync<byte[]>());
        Assert.Contains("base64", await RefusalOfAsync<ImmutableArray<byte>>(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Release_that_an_earlier_check_admitted_still_opens_and_so_does_its_successor()
    {
        await AgreeAsync(new Counted(3));
        var id = Acceptance().Match(await RefusalOfAsync<Measured>()).Groups[1].Value;
        await (await Release<Measured>().AcceptShape("loan.agreed", id).OpenAsync()).DisposeAsync();
        await ForgetDetailsAsync("supersedes");
        Assert.Equal(new MeasuredWithNote(0, null), await ReadAsync<MeasuredWithNote>());
        Assert.Equal(new Measured(0), await ReadAsync<Measured>());
    }

    [GeneratedRegex("""AcceptShape\("loan.agreed", "(\w+)"\)""")]
    private static partial Regex Acceptance();

    /// <summary>Leaves the records as Daybook 0.2.0 would have written them.</summary>
    private async Task ForgetDetailsAsync(string also = "")
    {
        foreach (var key in await _records.ListAsync(BookKeys.Shapes))
        {
            var record = (await _records.ReadAsync(key))!;
            var json = JsonNode.Parse(record.Value.Span)!;
            foreach (var shape in json["shapes"]!.AsArray())
                _ = (shape!.AsObject().Remove("details"), shape.AsObject().Remove(also));
            await _records.DeleteAsync(key, record.Version);
            await _records.CreateAsync(key, Encoding.UTF8.GetBytes(json.ToJsonString()));
        }
    }

    private DaybookBuilder Release<T>() => new DaybookBuilder()
        .UseLedgers(_ => new(_isShared ? new ForwardingLedgers(_ledgers) : (ILedgerStore)_ledgers))
        .UseCoordinator(_ => new(_records)).Configure(o => o.Partitions = 1).AddHandlers(typeof(LoanHandlers<T>));

    private async Task AgreeAsync<T>(T terms, string loan = "a")
    {
        await using var book = await Release<T>().OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.Send(new Agree<T>(loan, terms)));
    }

    private async Task<T> ReadAsync<T>()
    {
        await using var book = await Release<T>().OpenAsync();
        return (await book.ReadAsync<Loan<T>>("a")).State!.Terms;
    }

    private async Task<string> RefusalOfAsync<T>() =>
        (await Assert.ThrowsAsync<DaybookException>(async () => await Release<T>().OpenAsync())).Message;

    public sealed record Counted(int Quantity);

    public sealed record Weighed(decimal Quantity);

    public sealed record Couponed(int Quantity, string? Coupon);

    public sealed record Hotfix(int Quantity, string? Note);

    public sealed record SecondHotfix(int Quantity, string? Note, bool? IsGift);

    public sealed record Measured(decimal Weight = 0);

    public sealed record MeasuredWithNote(decimal Weight = 0, string? Note = null);

    public sealed record InKuna(int Quantity, string Currency = "HRK");

    public sealed record InEuro(int Quantity, string Currency = "EUR");

    public sealed record InDollars(int Quantity, string Currency = "USD");
}
