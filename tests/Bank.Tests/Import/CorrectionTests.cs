namespace Bank.Tests.Import;

/// <summary>Files that share entries with an earlier import. An entry is written as its day, description, account and amount.</summary>
public sealed class CorrectionTests : ImportingTests
{
    private const string First = "02 Rent Home 700|05 Lunch Food 12|09 Fee Fees 3";

    public static TheoryData<string, string> Changes => new()
    {
        { "02 Rent Home 700|05 Lunch Food 12|09 Fee Fees 5", "Fee" },
        { "02 Rent Home 750|05 Lunch Food 12|09 Fee Fees 3", "Rent" },
        { "02 Rent Home 700|05 Dinner Food 12|09 Fee Fees 3", "Lunch" },
        { "02 Rent Home 700|05 Lunch Travel 12|09 Fee Fees 3|11 Bus Travel 2", "Lunch" },
        { "02 Rent Home 700|06 Lunch Food 12|09 Fee Fees 3", "Lunch" },
        { "02 Rent Home 700|05 Lunch Food 12|08 Fee Fees 3", "Fee" },
        { "02 Rent Home 700|05 Lunch Food 12|08 Fee Fees 13", "Fee" },
        { "03 Rent Home 700|05 Lunch Food 12|09 Fee Fees 3", "Rent" },
    };

    public static TheoryData<string, int> FaithfulFiles => new()
    {
        { First, 0 },
        { "02 Rent Home 700|05 Lunch Food 12", 0 },
        { First + "|09 Fee Fees 3|12 Bus Travel 2", 2 },
        { First + "|04 Bus Travel 2", 1 },
        { "05 Lunch Food 12|09 Fee Fees 3|30 Rent Home 700", 1 },
        { "01 Fee Fees 3|02 Rent Home 700|05 Lunch Food 12", 1 },
        { "10 Lunch Food 12", 1 },
        { "03 Gift Gifts 20|05 Lunch Food 14", 2 },
    };

    [Fact]
    public async Task Corrected_file_is_refused_with_the_entry_and_the_remedy()
    {
        await ImportAsync(Text(First));

        Assert.Equal(
            "f.csv, row 6: the file shares entries with an earlier import, but lacks or changes its entry 'Fee' of 2024-03-09 " +
            "(Bank -3 USD, Fees 3 USD). A posted entry never changes. Restore it and add a correcting entry, or import the corrected " +
            "journal into a new folder with --data.", await RefusalAsync(Text("02 Rent Home 700|05 Lunch Food 12|09 Fee Fees 5")));
    }

    [Theory, MemberData(nameof(Changes)), InlineData("02 Rent Home 700|09 Fee Fees 3", "Lunch")]
    public async Task Changed_or_removed_entry_is_named(string entries, string old)
    {
        Assert.Contains($"its entry '{old}'", await RefusalAsync(Text(First), Text(entries)), StringComparison.Ordinal);
        await ImportAsync(Text(First));
        Assert.Contains($"its entry '{old}'", await RefusalAsync(Text(entries)), StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(Changes))]
    public async Task Changed_entry_of_an_earlier_release_is_named(string entries, string old)
    {
        await ImportAsEarlierReleaseAsync(Text(First));

        Assert.Contains($"its entry '{old}'", await RefusalAsync(Text(entries)), StringComparison.Ordinal);
    }

    [Theory, MemberData(nameof(FaithfulFiles))]
    public async Task File_that_continues_or_overlaps_faithfully_is_imported_and_both_can_be_repeated(string entries, int added)
    {
        await ImportAsync(Text(First));

        Assert.Equal(added, await ImportAsync(Text(entries)));
        Assert.Equal(0, await ImportAsync(Text(First), Text(entries)));
    }

    [Theory, MemberData(nameof(FaithfulFiles))]
    public async Task File_that_continues_or_overlaps_that_of_an_earlier_release_is_imported(string entries, int added)
    {
        await ImportAsEarlierReleaseAsync(Text(First));

        Assert.Equal(added, await ImportAsync(Text(entries)));
        Assert.Equal(0, await ImportAsync(Text(First), Text(entries)));
    }

    [Fact]
    public async Task Continuation_may_begin_in_the_middle_of_a_day()
    {
        await ImportAsync(Text(First + "|09 Bus Travel 2"));

        Assert.Equal(1, await ImportAsync(Text("09 Bus Travel 2|12 Gift Gifts 20")));
    }

    [Fact]
    public async Task Exports_of_two_accounts_may_share_a_transfer()
    {
        await ImportAsync(Text("02 Rent Home 700|05 Lunch Food 12|09 Repayment Card 50"));
        var card = Text("03 Book Books 8|09 Repayment Card 50").Replace("Book,Bank", "Book,Card", StringComparison.Ordinal);

        Assert.Equal(1, await ImportAsync(card));
    }

    [Fact]
    public async Task Entry_that_a_continuation_added_belongs_to_the_same_journal()
    {
        await ImportAsync(Text(First));
        await ImportAsync(Text(First + "|12 Bus Travel 2"));

        Assert.Contains("its entry 'Bus'", await RefusalAsync(Text(First + "|12 Taxi Cabs 9")), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Entry_that_was_added_to_the_journal_of_an_earlier_release_cannot_be_changed()
    {
        await ImportAsEarlierReleaseAsync(Text(First));
        await ImportAsync(Text(First + "|12 Bus Travel 2"));

        Assert.Contains("its entry 'Bus'", await RefusalAsync(Text(First + "|12 Bus Travel 4")), StringComparison.Ordinal);
    }

    [Theory, InlineData(false), InlineData(true)]
    public async Task Another_journal_with_the_same_dates_does_not_count(bool isEarlierRelease)
    {
        foreach (var text in new[] { Text(First), Text("03 Gift Gifts 20|07 Book Books 8") })
            await (isEarlierRelease ? ImportAsEarlierReleaseAsync(text) : ImportAsync(text));

        Assert.Equal(1, await ImportAsync(Text(First + "|12 Bus Travel 2")));
    }

    private static string Text(string entries) => Journal.BeancountHeader + string.Concat(entries.Split('|').Select((entry, i) =>
    {
        var words = entry.Split(' ');
        var start = $"{i},2024-03-{words[0]},*,,{words[1]}";
        return $"{start},Bank,-{words[3]},USD\n{start},{words[2]},{words[3]},USD\n";
    }));
}
