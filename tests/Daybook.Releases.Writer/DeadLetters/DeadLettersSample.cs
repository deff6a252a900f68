using Daybook.Releases.Accounts;
using Daybook.Releases.Samples;

namespace Daybook.Releases.DeadLetters;

/// <summary>
/// Three dead letters: one with metadata, one whose replay has failed, and one that is stored in several parts. A fourth was dropped, and a
/// fifth was replayed.
/// </summary>
internal sealed class DeadLettersSample(string folder) : Sample(folder)
{
    private static readonly string[] s_keys = ["plain", "failed-again", "large", "dropped", "replayed"];

    /// <summary>The memo of the letter with several parts.</summary>
    public static string LargeMemo { get; } = string.Concat(Enumerable.Repeat("0123456789", 2400));

    public Receipts Receipts { get; } = new();

    public override IEnumerable<Step> Steps => s_keys.SelectMany((key, i) => new[]
    {
        Step.Of(10 + i, new Open(key)),
        Step.Of(20 + i, new Deposit(key, i + 1, key == "large" ? LargeMemo : $"ü {key}"),
            new CommandOptions { Tenant = "t", CorrelationId = key }.With("user", "ada")),
        Step.Of(30 + i, new Deposit(key, 100)),
    });

    public override Step Next => Step.Of(9000, new Deposit("plain", 1, "a new letter"));

    public override object? GetService(Type serviceType) => serviceType == typeof(Receipts) ? Receipts : null;

    protected override DaybookBuilder Builder() => base.Builder()
        .AddHandlers(typeof(AccountHandlers)).AddReaction<Receipts>().Configure(options => options.MaxRecordBytes = 32 * 1024);

    protected override async Task WriteAsync()
    {
        await base.WriteAsync();
        await using var book = await OpenAsync();
        var version = new StreamVersion(2);
        await book.DeadLetters.ReplayAsync(Receipts.Name, StreamId.For("account", "failed-again"), version);
        await book.DeadLetters.DropAsync(Receipts.Name, StreamId.For("account", "dropped"), version);
        Receipts.IsFixed = true;
        await book.DeadLetters.ReplayAsync(Receipts.Name, StreamId.For("account", "replayed"), version);
        Receipts.IsFixed = false;
    }

    protected override async IAsyncEnumerable<string> ReadAsync(Book book)
    {
        foreach (var key in s_keys)
            yield return await book.StateAsync<Account>(key);
        foreach (var letter in await book.DeadLetters.ListAsync())
        {
            yield return $"letter {letter.Reaction} {letter.Stream.Value} {letter.Version.Value}: {letter.Type} as {letter.Id}, " +
                $"{letter.Attempts} attempts until {letter.FailedAt:O}, {letter.Error}";
        }
    }
}
