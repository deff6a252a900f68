using System.Buffers;
using System.Diagnostics.CodeAnalysis;
using System.Reflection;
using System.Text.Json;
using Daybook.Core.Features;
using Daybook.Core.Log;
using Daybook.Core.Model;
using Daybook.Subjects;

namespace Daybook.Core.Operations;

/// <summary>Folds the aggregates of a stored book with the code of an application.</summary>
/// <param name="path">The assembly of the application.</param>
/// <param name="code">What it registers.</param>
internal sealed class ApplicationModel(string path, BookModel code)
{
    /// <exception cref="DaybookException">The assembly cannot be loaded.</exception>
    [RequiresUnreferencedCode(TypeReflection.Needed)]
    [RequiresDynamicCode(TypeReflection.Needed)]
    public static ApplicationModel Load(string path, Func<string, Assembly> load, ISubjectKeyStore keys)
    {
        if (!File.Exists(path))
            throw new DaybookException(ErrorCode.InvalidArgument, $"There is no assembly '{path}'.");
        try
        {
            var assembly = load(path);
            var builder = new DaybookBuilder().UseSubjectKeys(keys).Register(model => model.IsPartial = true);
            return new(path, builder.Register(model => model.AddAssembly(assembly)).BuildModel());
        }
        catch (Exception e) when (e is FileNotFoundException or FileLoadException or BadImageFormatException or ReflectionTypeLoadException)
        {
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"The assembly '{path}' cannot be loaded: {e.Message} Specify the assembly that contains the handlers, in the folder " +
                "that it was published to.", e);
        }
    }

    /// <summary>The head and the fold of an aggregate, and reasons to doubt its states.</summary>
    /// <exception cref="DaybookException">The aggregate does not exist, the assembly has no state for the stream, or its events do not
    /// match the stored ones.</exception>
    public async Task<(StreamView View, AggregateModel Model, string[] Warnings)> FindAsync(
        StoredBook book, StoredPartition? partition, StreamId stream, CancellationToken cancellationToken)
    {
        var model = code.AggregateOf(stream)
            ?? throw new DaybookException(ErrorCode.InvalidArgument,
                $"'{path}' has no aggregate for the stream '{stream}'. Specify the assembly that contains its handlers.");
        if (partition is null || await partition.ViewOfAsync(stream, cancellationToken).ConfigureAwait(false) is not { Version: > 0 } view)
            throw StateHistory.NoStream(stream);
        var (shapes, records) = await CompareAsync(book, model, cancellationToken).ConfigureAwait(false);
        if (shapes.Refusal is { } refusal)
            throw new DaybookException(ErrorCode.InvalidArgument,
                $"{refusal} The tool does not run the builder, so give --app a release that has opened this book.");
        var doubts = shapes.Rollbacks.Select(found => found.Message).Concat(FollowRecordedFold(model, records.Shapes));
        return (view, model, [.. doubts.Select(why => $"The state may be wrong. {why}")]);
    }

    /// <inheritdoc cref="FindAsync" path="/exception"/>
    public async Task<StateHistory> FoldAsync(
        StoredBook book, StoredPartition? partition, StreamId stream, CancellationToken cancellationToken)
    {
        var (view, model, warnings) = await FindAsync(book, partition, stream, cancellationToken).ConfigureAwait(false);
        return new StateHistory(stream, view.Version, async version =>
        {
            var kept = await partition!.Reader.FoldAsync(stream.Value, view, model, version, cancellationToken).ConfigureAwait(false);
            var json = new ArrayBufferWriter<byte>();
            model.Form.WriteUnchecked(kept!, json);
            return JsonElement.Parse(json.WrittenSpan);
        })
        {
            Warnings = warnings,
        };
    }

    /// <summary>The tool lacks the upcasts of the builder. If no release had its fold, the snapshots of the last one know better.</summary>
    /// <returns>A warning, if there is a reason for one.</returns>
    private string[] FollowRecordedFold(AggregateModel aggregate, IReadOnlyList<RecordedShape> recorded)
    {
        var last = FoldChanges.Replaced(aggregate, recorded)?.Fingerprint is { } fingerprint ? aggregate.FoldOf(fingerprint) : null;
        if (last is not (null or 0))
            aggregate.Fold = new FoldIdentity(last.Value);
        return last is null or 0 ? []
            : [$"No release that has opened the book folds '{aggregate.Category}' as '{path}' does by itself: it is another build, or " +
                "the application has upcasts, which the tool does not run. The application's snapshots are used."];
    }

    /// <summary>Compares shapes as a start does, but only those of the events that the aggregate folds.</summary>
    private async Task<(ShapePlan Plan, ShapeRecords Records)> CompareAsync(
        StoredBook book, AggregateModel aggregate, CancellationToken cancellationToken)
    {
        var folded = code.Shapes.Types.Where(shape => shape.Kind == StoredKind.Event
            && aggregate.Knows(code.Codec.TypeOf(new EventData(shape.Name, default))!));
        var check = new ShapeCheck(book, code.Shapes with { Types = [.. folded] });
        return await check.CompareAsync(cancellationToken).ConfigureAwait(false);
    }
}
