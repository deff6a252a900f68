using Daybook.Releases.Accounts;
using Daybook.Releases.Samples;

namespace Daybook.Releases.Deletions;

/// <summary>A read model of states with transfers across partitions.</summary>
internal sealed class StatesSample(string folder) : Sample(folder)
{
    private const int Accounts = 6;

    public override IEnumerable<Step> Steps =>
    [
        .. Enumerable.Range(0, Accounts).Select(n => Step.Of(1 + n, new Open($"a{n}"))),
        .. Enumerable.Range(0, Accounts).Select(n => Step.Of(11 + n, new Deposit($"a{n}", 100))),
        .. Enumerable.Range(1, Accounts - 1).Select(n => Step.Of(21 + n, new Transfer($"a{n}", "a0", n))),
    ];

    public override Step Next => Step.Of(9000, new Deposit("a0", 1));

    protected override DaybookBuilder Builder() => base.Builder().AddHandlers(typeof(AccountHandlers)).AddReadModel<Account>();

    protected override IAsyncEnumerable<string> ReadAsync(Book book) => book.DocumentsAsync<Account>();
}
