using Daybook.Core.Operations;
using Daybook.Core.Rpc;

namespace Daybook.Core.Features;

/// <summary>Carries out orders to remove stored bytes. Other features add the <see cref="RemovalWorker.Kinds"/> of orders.</summary>
internal sealed class RemovalFeature : BookFeature, IHasQueries
{
    public override IEnumerable<RequestType> Requests =>
    [
        new(PlaceRemovalQuery.Number, PlaceRemovalQuery.Read),
        new(StreamReplayQuery.Number, StreamReplayQuery.Read),
        new(RemovalsQuery.Number, RemovalsQuery.Read),
        new(RemovalCheckQuery.Number, RemovalCheckQuery.Read),
        new(RemovalMarksQuery.Number, RemovalMarksQuery.Read),
    ];

    public IEnumerable<Query> Queries => [RemovalQuery.Unfinished, RemovalMark.Latest];

    public override void Attach(Book book, FeatureParts parts)
    {
        var engine = book.Engine;
        var host = new RemovalHost(engine.Storage, engine.Services, engine.Local, engine.Client.Partitions, book,
            engine.Plan.ReadModels.SendsTimers ? () => book.ReadModels.Opened().Sink : null) { Running = book };
        parts.Places.AddRange(
            new ParkedConsumers(book), new ParkedNotes(book), new StoredLetters(book), new QueuedTimers(host),
            parts.Services.Add(new RemovedWarnings(book)), new OutsideCopies(book));
        var worker = parts.Services.Add(new RemovalWorker(host, parts));
        var refolds = new RefoldJob(host, book.Running, parts.Jobs, worker.Wake);
        parts.Places.Add(new ReadModelPlace(host, book.Running, refolds));
        parts.Services.Add<IRebuildComparison>(new RebuildComparison(book));
        parts.Owned.Add(_ => worker.Owned());
        book.Findings.Report("removals", () => worker.Trouble);
        book.Findings.Report("read models", () => refolds.Trouble);
    }
}

internal static class RemovalAccess
{
    extension(Book book)
    {
        public RemovalWorker Removals => book.Engine.Local.Removals;
    }

    extension(LocalPartitionClient local)
    {
        public RemovalWorker Removals => local.Features.Get<RemovalWorker>();
    }

    extension(BookClient client)
    {
        public RemovalClient Removals => new(client.Partitions, client.Scheduler, client.Time);
    }
}
