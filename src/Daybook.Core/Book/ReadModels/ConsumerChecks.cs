using Daybook.Core.Features;
using Daybook.Core.Model;
using Daybook.Projections;
using Microsoft.Extensions.Logging;

namespace Daybook;

/// <summary>
/// Finds what would keep a projection, reaction, outlet or the timers from running, before the process owns anything. So a faulty release
/// fails on the first replica that starts it, while the old one still serves. Checks that need a partition or a broker stay with the owner.
/// </summary>
internal static class ConsumerChecks
{
    /// <summary>Makes the consumers on a sink, and checks them.</summary>
    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: one can never run. The readiness has been
    /// told.</exception>
    public static async ValueTask<(IReadOnlyList<OpenProjection> Consumers, IVersionChoice Versions)> MakeAsync(
        ReadModelPlan plan, IProjectionSink sink, OwnedObjects objects, BookReadiness readiness, TimeProvider time, ILogger logger,
        CancellationToken cancellationToken)
    {
        try
        {
            var versions = await VersionsAsync(plan, sink, logger, cancellationToken).ConfigureAwait(false);
            var consumers = plan.Projections(sink, new(null, plan.Scheduler, time, objects) { Site = plan.Site, Versions = versions });
            if (!plan.MayRun)
                return (consumers, versions);
            await versions.RequireRebuildsAsync(cancellationToken).ConfigureAwait(false);
            RequireEvents(consumers, plan.Decoder.Registered, plan.Decoder.Known);
            foreach (var consumer in consumers)
                consumer.Audience.Declared?.RequireTypes(plan.Decoder.Registered);
            var writers = consumers.Select(consumer => consumer.Writer).OfType<ICheckedWriter>().ToList();
            writers.ForEach(CheckCode);
            if (await CompareAsync(writers, cancellationToken).ConfigureAwait(false) is { } changed)
                throw changed;
            await OrderChecks.RequireAsync(consumers, plan.Site, cancellationToken).ConfigureAwait(false);
            return (consumers, versions);
        }
        catch (DaybookException refusal) when (refusal.Code == ErrorCode.InvalidArgument)
        {
            readiness.NoteRefusal(refusal);
            throw;
        }
    }

    /// <exception cref="DaybookException"><see cref="ErrorCode.InvalidArgument"/>: an upcast hides events from a consumer.</exception>
    public static void RequireEvents(IEnumerable<OpenProjection> consumers, RegisteredEvents events, KnownShapes? known)
    {
        var hidden = new HiddenEvents(events, known);
        if (consumers.Select(each => hidden.From(each.Writer.Projection, each.Audience)).OfType<string>().ToList() is [_, ..] found)
            throw new DaybookException(ErrorCode.InvalidArgument, string.Join(' ', found));
    }

    private static async ValueTask<IVersionChoice> VersionsAsync(
        ReadModelPlan plan, IProjectionSink sink, ILogger logger, CancellationToken cancellationToken)
    {
        var own = plan.Classes.Where(each => ProjectionCode.IsOfApplication(each.Class)).Select(each => each.Name).ToList();
        if (sink is not ICodedSink coded || own.Count == 0)
            return new DeclaredVersions();
        if (!plan.MayRun)
            return await FollowedVersions.ReadAsync(coded, own, cancellationToken).ConfigureAwait(false);
        return TypeReflection.IsSupported
            ? await CodeVersions.ReadAsync(coded, plan, logger, cancellationToken).ConfigureAwait(false)
            : new DeclaredVersions();
    }

    /// <summary>Any other failure may pass. It shows again when the projection runs, and is retried there.</summary>
    private static void CheckCode(ICheckedWriter writer)
    {
        try
        {
            writer.CheckCode();
        }
        catch (Exception e) when (e is not (OutOfMemoryException or DaybookException { Code: ErrorCode.InvalidArgument }))
        {
        }
    }

    /// <summary>Commands work while the sink is down, so that does not fail the start. The owner compares again at its claim.</summary>
    private static async ValueTask<DaybookException?> CompareAsync(List<ICheckedWriter> writers, CancellationToken cancellationToken)
    {
        foreach (var writer in writers)
        {
            try
            {
                if (await writer.CompareAsync(cancellationToken).ConfigureAwait(false) is { } changed)
                    return changed;
            }
            catch (DaybookException e) when (e.IsTransient)
            {
                break;
            }
            catch (DaybookException)
            {
                // Damage parks this projection alone.
            }
        }
        return null;
    }
}
