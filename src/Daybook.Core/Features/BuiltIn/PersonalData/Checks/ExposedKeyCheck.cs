using Daybook.Core.Log;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Refuses a personal member that is also the key of an aggregate. A book that has such streams already must keep opening, so it
/// only gets a warning.</summary>
internal static partial class ExposedKeyCheck
{
    public static async ValueTask RunAsync(BookModel model, StoredStreams streams, ILogger logger, CancellationToken cancellationToken)
    {
        var mistakes = new ModelMistakes();
        foreach (var exposed in model.Codec.Personal.Exposed)
        {
            LogExposed(logger, exposed.Member);
            if (await streams.AreEmptyAsync(exposed.Categories, cancellationToken).ConfigureAwait(false))
                mistakes.Add(
                    $"[PersonalData] cannot protect '{exposed.Member}': it is the key of an aggregate, and stream names are not " +
                    "encrypted. Use an id that reveals nothing about the person, and use [Unique] to keep the value unique. Or " +
                    "remove the attribute.");
        }
        mistakes.ThrowIfAny();
    }

    [LoggerMessage(1227, LogLevel.Warning, "{Member} is personal data and part of stream names, where it cannot be erased")]
    private static partial void LogExposed(ILogger logger, string member);
}
