using System.Text.Json;
using System.Text.Json.Nodes;
using Daybook.Core.Log;
using Daybook.Core.Partition;
using Daybook.Jobs;

namespace Daybook.Dashboard.Tests.Pins;

/// <summary>A small feature that the engine knows nothing about. A job copies the first event of each pinned stream into a coordination
/// record.</summary>
internal sealed class PinFeature : BookFeature
{
    public static void AddTo(DaybookBuilder builder) =>
        builder.Setup.Adjust(seams => seams with { Features = [.. seams.Features, new PinFeature()] });

    public override void Attach(Book book, FeatureParts parts) => parts.Places.Add(parts.Services.Add(new PinBoard(book, parts.Jobs)));
}

/// <summary>The record maps each pinned stream to the body of its event, or to null until that is copied.</summary>
internal sealed class PinBoard : IDataPlace
{
    private static readonly FeatureRecord s_record = new("pins");

    private readonly Book _book;
    private readonly Job _job;

    public PinBoard(Book book, JobSupervisor jobs) =>
        (_book, _job) = (book, jobs.Start(new("pins") { First = NextRun.WhenWoken }, CopyAsync));

    public async Task PinAsync(string stream)
    {
        await ChangeAsync(pins => pins[stream] = null, default);
        _job.Wake();
    }

    public async Task<JsonObject> ReadAsync(CancellationToken cancellationToken = default) =>
        (await s_record.ReadAsync(_book.Storage.Value!, cancellationToken))?.AsObject() ?? [];

    public async ValueTask EditAsync(PartitionOwner owner, IDataEditor editor, CancellationToken cancellationToken)
    {
        var map = _book.Client.Partitions.Map;
        foreach (var (stream, body) in (await ReadAsync(cancellationToken)).Where(pin => map.Of(new StreamId(pin.Key)) == owner.Id))
        {
            var edited = await editor.EditAsync(new StreamId(stream), JsonSerializer.SerializeToUtf8Bytes(body), cancellationToken);
            if (edited is null)
                await ChangeAsync(pins => pins.Remove(stream), cancellationToken);
            else
                await ChangeAsync(pins => pins[stream] = JsonNode.Parse(edited), cancellationToken);
        }
    }

    public async ValueTask SurveyAsync(PartitionOwner owner, IDataSurvey survey, CancellationToken cancellationToken)
    {
        var map = _book.Client.Partitions.Map;
        foreach (var (stream, body) in (await ReadAsync(cancellationToken)).Where(pin => map.Of(new StreamId(pin.Key)) == owner.Id))
        {
            var json = JsonSerializer.SerializeToUtf8Bytes(body);
            var edited = await survey.Editor.EditAsync(new StreamId(stream), json, cancellationToken);
            if (edited != json)
                survey.Changes("Pins");
            if (edited is not null && await survey.HasOldValueAsync(new StreamId(stream), edited, cancellationToken))
                survey.Remains($"The pin of '{stream}' has an old value.");
        }
    }

    private async ValueTask<NextRun> CopyAsync(Job job, CancellationToken cancellationToken)
    {
        foreach (var (stream, _) in (await ReadAsync(cancellationToken)).Where(pin => pin.Value is null))
        {
            var first = await _book.Streams.ReadAsync(new StreamId(stream), cancellationToken: cancellationToken)
                .FirstAsync(cancellationToken);
            await ChangeAsync(pins => pins[stream] = JsonNode.Parse(first.Data.Span), cancellationToken);
        }
        return NextRun.WhenWoken;
    }

    private async Task ChangeAsync(Action<JsonObject> change, CancellationToken cancellationToken)
    {
        await s_record.ChangeAsync(_book.Storage.Value!, found =>
        {
            change((found ??= new JsonObject()).AsObject());
            return found;
        }, cancellationToken);
    }
}
