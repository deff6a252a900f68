using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Refuses a personal member that is also the key of an aggregate. A book that has such streams already must keep opening, so it
/// only gets a warning, as does an indirect mark.</summary>
internal sealed partial class ExposedKeyCheck(CheckedBook book, ILogger logger) : IOpeningCheck
{
    public DaybookException? Refusal { get; private set; }

    public async Task<bool> RunAsync(CancellationToken cancellationToken)
    {
        foreach (var exposed in book.Models.Now.Codec.Personal.Exposed)
        {
            LogExposed(logger, exposed.Member);
            var streams = exposed.Categories.ToAsyncEnumerable().SelectMany(category => book.StreamsAsync(category, cancellationToken));
            if (exposed.IsDirect && !await streams.AnyAsync(cancellationToken).ConfigureAwait(false))
                Refusal = new DaybookException(ErrorCode.InvalidArgument,
                    $"[PersonalData] cannot protect '{exposed.Member}': it is the key of an aggregate, and stream names are not " +
                    "encrypted. Use an id that reveals nothing about the person, and use [Unique] to keep the value unique. Or " +
                    "remove the attribute.");
        }
        return true;
    }

    [LoggerMessage(1227, LogLevel.Warning, "{Member} is personal data and part of stream names, where it cannot be erased")]
    private static partial void LogExposed(ILogger logger, string member);
}
