using System.Text;
using System.Text.RegularExpressions;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Core.Tests.Engine;
using Daybook.Memory;
using Daybook.Servers;
using Daybook.Testing.Releases;

namespace Daybook.Core.Tests.Shapes;

/// <summary>Releases of an application open one book after another.</summary>
public sealed partial class ReleaseTests
{
    private static readonly Terms s_terms = new(25, Verdict.Declined);
    private readonly MemoryLedgerStore _ledgers = new();
    private readonly MemoryCoordinator _records = new();

    [Fact]
    public async Task Renamed_member_keeps_the_book_from_opening_until_its_stored_name_is_kept()
    {
        await AgreeAsync(s_terms);
        var message = await RefusalOfAsync<Renamed>();
        Assert.Contains("\"loan.agreed\"", message, StringComparison.Ordinal);
        Assert.Contains("'Terms.Amount' is read from \"amount\"", message, StringComparison.Ordinal);
        Assert.Equal(new NameKept(25, Verdict.Declined), await TermsAsync<NameKept>());
    }

    [Fact]
    public async Task Inserted_enum_member_is_found_at_startup_and_by_the_release_check()
    {
        await AgreeAsync(s_terms);
        var failure = Assert.Single(await StoredEvents.FoldAsync(book => Place(book).AddHandlers(typeof(LoanHandlers<Shifted>))));
        Assert.Equal(("loan/a", await RefusalOfAsync<Shifted>()), (failure.Stream.Value, failure.Error));
        Assert.Contains("Inserted.Declined as 1, which would be read as Inserted.Approved", failure.Error, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Compatible_release_runs_next_to_the_old_one_and_can_be_rolled_back()
    {
        await AgreeAsync(s_terms);
        Assert.Equal(new Grown(25, Appended.Declined), await TermsAsync<Grown>());
        await AgreeAsync(new Grown(1, Appended.Approved, "new"), "b");
        Assert.Equal(s_terms, await TermsAsync<Terms>());
        await TermsAsync<Grown>();
        Assert.Equal(["shapes/0", "shapes/1", "shapes/2", "shapes/3"], await _records.ListAsync(BookKeys.Shapes));
    }

    [Fact]
    public async Task Rename_in_two_releases_is_found_and_a_rollback_warns()
    {
        await AgreeAsync(s_terms);
        await AgreeAsync(new Removed(Verdict.Approved), "b");
        Assert.Contains("stored values have \"fee\"", await RefusalOfAsync<Readded>(), StringComparison.Ordinal);
        using var log = new LogLines();
        await using var rolledBack = await Release<Terms>().OpenAsync(logging: log);
        Assert.Contains(log.Lines, line => line.StartsWith("Warning: This release cannot read", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Accepted_change_is_recorded_and_covers_no_later_one()
    {
        await AgreeAsync(s_terms);
        var id = Acceptance().Match(await RefusalOfAsync<Renamed>()).Groups[1].Value;
        await (await Release<Renamed>().AcceptShape("loan.agreed", id).OpenAsync()).DisposeAsync();
        Assert.Equal(new Renamed(0, Verdict.Declined), await TermsAsync<Renamed>());
        Assert.Empty(await StoredEvents.FoldAsync(book => Place(book).AddHandlers(typeof(LoanHandlers<Renamed>))));
        Assert.Equal(s_terms, await TermsAsync<Terms>());
        await Assert.ThrowsAsync<DaybookException>(async () => await Release<Shifted>().AcceptShape("loan.agreed", id).OpenAsync());
    }

    [Fact]
    public async Task New_required_member_needs_an_upcast()
    {
        await AgreeAsync(s_terms);
        Assert.Contains("'Terms.Currency' is new", await RefusalOfAsync<Priced>(), StringComparison.Ordinal);
        await using var book = await Release<Priced>()
            .AddUpcast<Agreed<Priced>, Agreed<Priced>>(e => new(e.Terms with { Currency = e.Terms.Currency ?? "EUR" })).OpenAsync();
        Assert.Equal(new Priced(25, Verdict.Declined, "EUR"), (await book.ReadAsync<Loan<Priced>>("a")).State!.Terms);
    }

    [Fact]
    public async Task Type_that_was_never_stored_changes_freely_but_not_back()
    {
        await (await Release<Terms>().OpenAsync()).DisposeAsync();
        await AgreeAsync(new Renamed(25, Verdict.Declined));
        Assert.Contains("'Terms.Fee'", await RefusalOfAsync<Terms>(), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Book_without_shapes_is_checked_by_its_events_and_records_them_at_its_first_opening()
    {
        await AgreeAsync(s_terms);
        await _records.DeleteAsync("shapes/0", (await _records.ReadAsync("shapes/0"))!.Version);
        var failure = Assert.Single(await StoredEvents.FoldAsync(book => Place(book).AddHandlers(typeof(LoanHandlers<Renamed>))));
        Assert.Contains("stored values have \"fee\"", failure.Error, StringComparison.Ordinal);
        Assert.Empty(await _records.ListAsync(BookKeys.Shapes));
        await TermsAsync<Terms>();
        await RefusalOfAsync<Shifted>();
    }

    [Fact]
    public async Task Record_has_its_documented_layout()
    {
        await (await Place(new()).AddEvent<Noted>().OpenAsync()).DisposeAsync();
        Assert.Equal("""{"format":1,"shapes":[{"kind":"Event","name":"loan.noted","id":"b6156e57dc07","text":"{ text: string }","""
            + "\"details\":\"{'members':{'/text':{'null':false}}}\"}]}".Replace("'", @"\u0022", StringComparison.Ordinal),
            Encoding.UTF8.GetString((await _records.ReadAsync("shapes/0"))!.Value.Span));
    }

    [Theory]
    [InlineData("""{"format":2}""", ErrorCode.NewerFormat)]
    [InlineData("""{"format":1,"shapes":[null]}""", ErrorCode.Corrupted)]
    [InlineData("""{"format":1,"shapes":[{"kind":"Event","name":"a","id":"0","text":"{ }"}]}""", ErrorCode.Corrupted)]
    [InlineData("shapes", ErrorCode.Corrupted)]
    public async Task Unreadable_record_keeps_the_book_from_opening(string record, ErrorCode code)
    {
        await _records.CreateAsync("shapes/0", Encoding.UTF8.GetBytes(record));
        Assert.Equal(code, (await Assert.ThrowsAsync<DaybookException>(async () => await Release<Terms>().OpenAsync())).Code);
    }

    [Fact]
    public async Task Shapes_have_no_ceiling_and_survive_an_interrupted_or_concurrent_write()
    {
        RecordedShape[] shapes = [.. Enumerable.Range(0, 300).Select(i => (i, Text: new string('ü', i == 7 ? 100_000 : i + 1)))
            .Select(each => new RecordedShape(StoredKind.Event, $"e{each.i}", TypeShape.IdOf(each.Text), each.Text)
            {
                Details = each.i % 3 == 0 ? null : new string('"', each.i == 8 ? 50_000 : each.i * 20),
            })];
        var empty = await ShapeRecords.ReadAsync(_records, default);
        Assert.True(await empty.TryAddAsync(_records, shapes[7..8], default));
        Assert.False(await empty.TryAddAsync(_records, shapes[..1], default));
        var last = $"shapes/{(await ShapeRecords.ReadAsync(_records, default)).Count - 1}";
        await _records.DeleteAsync(last, (await _records.ReadAsync(last))!.Version);
        Assert.True(await (await ShapeRecords.ReadAsync(_records, default)).TryAddAsync(_records, shapes, default));
        Assert.Equal(shapes, (await ShapeRecords.ReadAsync(_records, default)).Shapes);
    }

    [GeneratedRegex("""AcceptShape\("loan.agreed", "(\w+)"\)""")]
    private static partial Regex Acceptance();

    private async Task<T> TermsAsync<T>()
    {
        await using var book = await Release<T>().OpenAsync();
        return (await book.ReadAsync<Loan<T>>("a")).State!.Terms;
    }

    private DaybookBuilder Place(DaybookBuilder book) =>
        book.UseLedgers(_ => new(_ledgers)).UseCoordinator(_ => new(_records)).Configure(o => o.Partitions = 1);

    private DaybookBuilder Release<T>() => Place(new()).AddHandlers(typeof(LoanHandlers<T>));

    private async Task AgreeAsync<T>(T terms, string loan = "a")
    {
        await using var book = await Release<T>().OpenAsync();
        Assert.IsType<Outcome.Accepted>(await book.Send(new Agree<T>(loan, terms)));
    }

    private async Task<string> RefusalOfAsync<T>()
    {
        var refused = await Assert.ThrowsAsync<DaybookException>(async () => await Release<T>().OpenAsync());
        Assert.Equal(ErrorCode.InvalidArgument, refused.Code);
        return refused.Message;
    }
}
