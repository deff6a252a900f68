using System.Collections.Concurrent;
using Daybook.Core.Model;
using Microsoft.Extensions.Logging;

namespace Daybook.Core.Features;

/// <summary>Lets a book forget data subjects, and learn of those that other processes have forgotten.</summary>
internal sealed partial class PersonalDataHosting : BookFeature
{
    public override IModelFeature NewModelPart() => new PersonalDataFeature();

    public override void Attach(Book book, FeatureParts parts)
    {
        var engine = book.Engine;
        parts.Services.Add<IPersonalData>(new BookPersonalData(book.Checked, book.Client.Streams, parts.Services.Get<IForgetting>));
        ForgottenSubjects.Start(parts.Jobs, book.Checked, engine.Router);
        var (logger, logged) = (book.Checked.Logger, new ConcurrentDictionary<string, bool>(StringComparer.Ordinal));
        book.Checked.Models.Now.Codec.Personal.Keys?.OnManySubjects = category =>
        {
            if (logged.TryAdd(category, true))
                LogManySubjects(logger, category, SeenSubjects.Most / 2, SeenSubjects.Most);
        };
    }

    [LoggerMessage(1505, LogLevel.Warning, "A command for '{Category}' sees personal data of more than {Count} subjects. " +
        "Beyond {Limit}, a retry gets no detail and no result with text")]
    private static partial void LogManySubjects(ILogger logger, string category, int count, int limit);
}
