using Daybook.Core.Operations;

namespace Daybook.Core.Features;

/// <summary>Selects the commands of a <see cref="RejectedQuery"/>.</summary>
/// <param name="User">Their exact user; null for any.</param>
/// <param name="Since">Their earliest time.</param>
/// <param name="Until">Their latest time.</param>
/// <param name="Before">The offset from which the search goes backwards, exclusive.</param>
internal sealed record RejectedFilter(string? User, DateTimeOffset Since, DateTimeOffset Until, long Before)
{
    public static RejectedFilter All { get; } = new(null, DateTimeOffset.MinValue, DateTimeOffset.MaxValue, long.MaxValue);

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an argument is malformed or out of range.</exception>
    public static RejectedFilter Of(QueryArguments arguments)
    {
        var filter = new RejectedFilter(arguments.NonEmpty("user"), arguments.Optional<DateTimeOffset>("since") ?? All.Since,
            arguments.Optional<DateTimeOffset>("until") ?? All.Until, arguments.Optional<long>("before") ?? All.Before);
        if (filter.Since > filter.Until)
            throw new DaybookException(ErrorCode.InvalidArgument, "'since' is later than 'until'. Swap them, or leave one out.");
        if (filter.Before < 0)
            throw new DaybookException(ErrorCode.InvalidArgument, "'before' cannot be negative. Pass the 'next' of the previous page.");
        return filter;
    }
}
