using Daybook.Projections;

namespace Daybook.Core.Features;

/// <inheritdoc/>
internal sealed class RebuildComparison(Book book) : IRebuildComparison
{
    public async ValueTask<List<string>> RunAsync(string projection, CancellationToken cancellationToken)
    {
        var open = book.Running.SetOf(projection).Models.Opened();
        var documents = open.Projections.FirstOrDefault(each => each.Writer.Projection.Name == projection)?.ReadModel;
        if (documents is null || open.Host.CurrentBuild(projection) is not { Writer: IRefoldWriter writer } build)
            throw Refusal($"The book has no projection '{projection}' with documents that can be refolded.");
        var progress = await writer.ReadProgressAsync(cancellationToken).ConfigureAwait(false);
        var categories = new RemovalImpact(EventAudience.In(build.Context, projection), book.Model).Categories;
        if (await new JournalGaps(book.Storage.Value!, new()).AnyInAsync(progress, categories, cancellationToken).ConfigureAwait(false))
            throw Refusal($"Projection '{projection}' cannot be rebuilt, because events have expired. Compare it before they do.");
        var refold = (IDocumentRefold)writer.NewRefold();
        refold.Begin(isFirst: true, mostBytes: long.MaxValue);
        var replay = BuildReplay.Into(refold, build, progress, cancellationToken);
        await ReplayScan.RunAsync([replay], isLast: true, pace: null, cancellationToken).ConfigureAwait(false);
        return await refold.CompareAsync(documents, cancellationToken).ConfigureAwait(false);
    }

    private static DaybookException Refusal(string why) => new(ErrorCode.InvalidArgument, why);
}
