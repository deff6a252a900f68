namespace Daybook.Benchmarks.Scenarios;

/// <summary>The option <c>--groups</c>. Accounts are dealt to the groups in turn, and a key starts with the name of its group.</summary>
internal static class AccountGroups
{
    /// <summary>Enough that clients rarely wait for each other's locks.</summary>
    public const int DefaultAccounts = 100_000;

    private const char Separator = ':';

    /// <summary>The key of an account. It is as long as a key without a group.</summary>
    public static string NameOf(int account, int groups) => $"g{account % groups:D6}{Separator}{account:D6}";

    /// <summary>Places each group in one partition; does nothing for 0 groups.</summary>
    public static DaybookBuilder UseGroups(this DaybookBuilder book, int groups) => groups == 0 ? book
#if WITHOUT_PLACEMENT
        : throw new ArgumentException("This release has no placement groups: leave out --groups.");
#else
        : book.UsePlacement(PlacementRule.ByKeyPrefix(Separator));
#endif

    /// <summary>What is wrong with <c>--groups</c> and <c>--crossing</c>; null if nothing is.</summary>
    public static string? MistakeIn(BenchmarkArguments arguments) => arguments switch
    {
        { Crossing: not (null or (>= 0 and <= 1)) } => "--crossing is a share from 0 to 1, such as 0.1 for 10 %.",
        { Groups: 0 } => arguments.Crossing is null ? null : "--crossing needs --groups.",
        { IsTransfer: false } => "--groups applies only to the transfer scenarios.",
        { Groups: 1, Crossing: > 0 } => "--crossing needs at least 2 --groups.",
        { Zipf: > 0 } or { Fee: true } or { History: not null } =>
            "--groups chooses two accounts uniformly within a group: leave out --fee, --zipf and --history.",
        _ when arguments.Accounts / 2 < arguments.Groups =>
            $"Each group needs two accounts: use at most {arguments.Accounts / 2} --groups, or more --accounts.",
        _ => null,
    };
}
